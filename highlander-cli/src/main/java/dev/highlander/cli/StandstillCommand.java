package dev.highlander.cli;

import dev.highlander.Request;
import dev.highlander.cli.input.FailedException;
import dev.highlander.lock.Key;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Begins or ends a drain or a pause. */
abstract class StandstillCommand extends RequestCommand {
    @Option(names = "--force", order = 1, description = "Accept a name even if Highlander has never seen it.")
    private boolean force;

    abstract Request unforced();

    @Override
    final Request request() {
        return force ? unforced().force() : unforced();
    }

    /** A command that takes a node. */
    abstract static class OfNode extends StandstillCommand {
        private final Function<String, Request> make;

        @Parameters(arity = "0..1", paramLabel = "NODE", description = "The name of the node, or of its machine.")
        private String node = "";

        OfNode(Function<String, Request> make) {
            this.make = make;
        }

        @Override
        final Request unforced() {
            if (node.isBlank()) {
                throw FailedException.usage("The node is missing. Give its name, such as web-1.");
            }
            return make.apply(node);
        }
    }

    /** A command that takes a key. */
    abstract static class OfKey extends StandstillCommand {
        private final Function<Key, Request> make;

        @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
        private @Nullable Key key;

        OfKey(Function<Key, Request> make) {
            this.make = make;
        }

        @Override
        final Request unforced() {
            return make.apply(given(key));
        }
    }
}
