package dev.highlander.cli;

import dev.highlander.lock.Key;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code run} that belong to no other group. {@code explain} accepts them too. */
final class RunOptions {
    @Option(
            names = "--key",
            paramLabel = "KEY",
            order = 1,
            description = "The key to claim: a text, #N for a 64-bit number, or #N:M for a pair of 32-bit numbers.")
    @Nullable
    Key key;

    @Option(
            names = "--address",
            paramLabel = "URL",
            order = 24,
            description = "The address at which others can call the command while it runs here, such as"
                    + " http://10.0.0.5:8080. 'highlander where' shows it.")
    @Nullable
    URI address;

    @Option(
            names = "--quiet",
            order = 89,
            description = "Write only warnings and failures, so that cron sends no mail after a success or a skip. The"
                    + " command's own output stays.")
    boolean quiet;
}
