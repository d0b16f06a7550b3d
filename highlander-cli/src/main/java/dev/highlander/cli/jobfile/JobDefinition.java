package dev.highlander.cli.jobfile;

import dev.highlander.cli.guard.StopMethod;
import dev.highlander.cli.run.ChildOptions;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One entry of a job file, with the defaults applied: a daemon, or a scheduled command.
 *
 * @param line the line of its key in the file
 * @param hash equal for entries with the same meaning, whatever their order, comments and spelling
 * @param words the program and its arguments
 * @param child the options that it shares with {@code highlander run}
 * @param keepsOutput whether the end of its output is kept for {@code highlander logs}
 * @param keepsBackground whether the processes that a run leaves behind go on
 * @param isUndeclaredDaemon whether it has neither a schedule nor a {@code restart} of its own, and so may have lost a line
 * @param sameMachine the key that an agent must hold before it claims the job's own
 * @param outlast replaces the agent's {@code --outlast}
 * @param timing empty for a daemon
 */
public record JobDefinition(
        Key key,
        int line,
        String hash,
        List<String> words,
        Optional<String> user,
        Map<String, String> environment,
        Optional<Path> environmentFile,
        Optional<Path> workingDirectory,
        ChildOptions child,
        StopMethod stopMethod,
        Optional<URI> address,
        List<String> preferredNodes,
        List<String> avoidedNodes,
        boolean keepsOutput,
        boolean keepsBackground,
        boolean isEnabled,
        boolean isUndeclaredDaemon,
        Optional<Key> sameMachine,
        Optional<Duration> outlast,
        Audience audience,
        Optional<Timing> timing) {
    /**
     * Whether a reload has nothing to change. The hash alone does not show that, because it is the same for {@code catch-up: 0} as
     * for the default.
     */
    public boolean meansTheSameAs(JobDefinition other) {
        return hash.equals(other.hash) && timing.flatMap(Timing::catchUp).equals(other.timing.flatMap(Timing::catchUp));
    }

    /** The name of the command in messages. The text of a script may hold secrets, and the name of its shell says nothing. */
    public String program() {
        boolean isScript = words.size() == 3
                && words.get(0).matches("(.*/)?(ba|da|k|z)?sh")
                && words.get(1).equals("-c");
        return isScript ? "the script" : words.get(0);
    }

    /** The recipients and the script that are told of the runs of a scheduled command. */
    public record Audience(List<String> mailTo, boolean mailsOnlyFailures, Optional<String> onFailure) {
        public boolean isEmpty() {
            return mailTo.isEmpty() && onFailure.isEmpty();
        }
    }

    /** The settings of a scheduled command. See {@link JobSpec}. */
    public record Timing(
            Schedule schedule,
            ZoneId zone,
            Optional<Duration> timeLimit,
            int retries,
            Duration retryPause,
            Optional<Duration> catchUp,
            JobSpec.Overlap overlap,
            boolean startedByAnybody,
            Optional<URI> ping) {}
}
