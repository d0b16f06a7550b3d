package dev.highlander.cli;

import dev.highlander.lock.Key;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that shows all keys, or the one that is given. */
abstract class KeyFilterCommand extends LockServiceCommand {
    @Parameters(arity = "0..1", paramLabel = "KEY", description = "Show this key only.")
    private @Nullable Key key;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            order = 1,
            description = "The key, as an alternative to the KEY argument.")
    private @Nullable Key keyOfOption;

    final Optional<Key> key() {
        return Optional.ofNullable(key == null ? keyOfOption : key);
    }
}
