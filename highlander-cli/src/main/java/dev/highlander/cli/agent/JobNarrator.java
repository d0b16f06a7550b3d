package dev.highlander.cli.agent;

import dev.highlander.Highlander;
import dev.highlander.Reason;
import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.run.RunNarrator;
import java.time.Duration;
import java.util.Map;

/** Reports the changes of a job's singleton. Standing by and settling are left out, because an agent has hundreds of keys. */
record JobNarrator(Narrator narrator, String program, boolean isDaemon) implements SingletonListener {
    /** A killed process takes a while to end on a busy machine. */
    private static final Duration STUCK_TIMEOUT = Duration.ofSeconds(5);

    @Override
    public void changed(Transition change) {
        String lost = RunNarrator.why(change.reason());
        Map<String, Object> details = RunNarrator.details(change);
        if (change.to() == State.STUCK) {
            narrator.after(
                    STUCK_TIMEOUT,
                    () -> Highlander.find(change.key())
                            .filter(singleton -> singleton.state() == State.STUCK)
                            .ifPresent(_ -> narrator.warn(
                                    program
                                            + " was killed and has not ended. It may hang in the kernel, on a network file system for example.",
                                    details)));
        } else if (change.to() == State.STOPPING && !lost.isEmpty()) {
            narrator.warn(lost + (isDaemon ? "stopping " + program : "stopping the job, if it is running"), details);
        } else if (isDaemon) {
            ofDaemon(change, details);
        }
    }

    private void ofDaemon(Transition change, Map<String, Object> details) {
        String end = RunNarrator.end(program, change);
        if (change.to() == State.RUNNING) {
            narrator.info("running " + program + " (token " + change.token().orElse(0) + ")", details);
        } else if (change.to() == State.STOPPING) {
            narrator.info("stopping " + program, details);
        } else if (!end.isEmpty()) {
            narrator.log(
                    change.reason() == Reason.COMPLETED ? "WARN" : "ERROR",
                    end
                            + (change.to() == State.CLOSED
                                    ? ", and will not be restarted here"
                                    : ", and will be restarted after a delay"),
                    details);
        }
    }
}
