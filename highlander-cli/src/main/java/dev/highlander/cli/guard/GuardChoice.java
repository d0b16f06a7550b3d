package dev.highlander.cli.guard;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;

/** The values of {@code --guard-by}. This class must not log, because it loads before the log level is known. */
enum GuardChoice {
    /** The strongest enclosure that the command does not notice. That excludes a process id namespace. */
    AUTO,
    CGROUP,
    NAMESPACE,
    PORTABLE,
    /** No guard, so the command outlives a killed or frozen node. */
    NONE;

    /**
     * Opens the chosen enclosures.
     *
     * @throws FailedException if they are unavailable on this machine
     */
    Enclosures enclosures(Map<String, String> environment) {
        try {
            return switch (this) {
                case CGROUP -> ControlGroups.open();
                case NAMESPACE -> PidNamespaces.open(environment);
                case PORTABLE -> PortableEnclosures.open(environment);
                case AUTO -> Enclosures.strongest(environment);
                case NONE -> _ -> Enclosure.NONE;
            };
        } catch (IOException e) {
            throw refused(e);
        }
    }

    /** Describes what happens to the command when a machine resumes after a freeze longer than the lease. */
    String afterFreeze() {
        return switch (this) {
            case CGROUP, NAMESPACE -> "kills all processes of the old copy at once";
            case PORTABLE, AUTO -> "kills it at once, followed by the processes that the old copy started";
            case NONE -> "can't kill it, because --guard-by is none";
        };
    }

    FailedException refused(IOException why) {
        return new FailedException(
                ExitStatus.SYSTEM,
                "--guard-by " + name().toLowerCase(Locale.ROOT) + " is unavailable here, since " + why.getMessage()
                        + ". Fix that, or leave --guard-by out to let highlander choose.");
    }
}
