package dev.highlander.cli.guard;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A kind of enclosure that is known to work on this machine. */
interface Enclosures {
    /**
     * Creates the enclosure for one term.
     *
     * @param cookie the unique text that marks the processes of this term
     */
    Enclosure enclose(String cookie) throws IOException;

    /** The enclosures left on this machine whose cookies begin with {@code scope}. */
    default List<? extends Enclosure> left(String scope) throws IOException {
        return List.of();
    }

    /** A warning about the limits of these enclosures on this machine; empty for none. */
    default Optional<String> remark() {
        return Optional.empty();
    }

    /** Starts a guard of a command. */
    @FunctionalInterface
    interface GuardStart<T> {
        T start() throws IOException, InterruptedException;
    }

    /** Starts a guard so that it is not mistaken for a process of the command. */
    default <T> T startGuard(GuardStart<T> guard) throws IOException, InterruptedException {
        return guard.start();
    }

    /** Returns control groups if this machine allows them, or else portable enclosures. The command notices neither kind. */
    static Enclosures strongest(Map<String, String> environment) {
        try {
            return ControlGroups.open();
        } catch (IOException e) {
            System.getLogger("dev.highlander.cli")
                    .log(Level.INFO, "A control group for the command is unavailable, since {0}.", e.getMessage());
            return PortableEnclosures.open(environment);
        }
    }
}
