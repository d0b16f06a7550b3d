package dev.highlander.supervisor;

import dev.highlander.internal.log.LastingLog;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * Logs what goes wrong under a supervisor. A slow log must not delay decisions, so it has a thread of its own, which
 * starts with the first line.
 */
final class SupervisorLog {
    private static final System.Logger LOG = LastingLog.named("dev.highlander.supervisor");

    private final String name;
    private final Time time;
    private @Nullable Agenda lines;

    SupervisorLog(String name, Time time) {
        this.name = name;
        this.time = time;
    }

    void failed(String id, Exit exit, boolean hasLostKey) {
        if (hasLostKey) {
            log(
                    Level.INFO,
                    child(id) + " is down after the loss of the key.",
                    exit.cause().orElse(null));
            return;
        }
        String what = exit.kind() == Exit.Kind.NOT_STARTED ? " could not be restarted." : " has failed.";
        log(Level.WARNING, child(id) + what, exit.cause().orElse(null));
    }

    void stoppedWith(String id, Throwable cause) {
        log(Level.INFO, child(id) + " failed while it was being stopped.", cause);
    }

    void stuck(String id) {
        String what = child(id) + " has ignored its kill and may still run. It is not started"
                + " again before it has ended. Make it end when it is interrupted.";
        log(Level.ERROR, what, null);
    }

    /** For a child that no interrupt reaches. */
    void slowStop(String id) {
        String what = " has not stopped in time and may still run. It is not started again before it has ended.";
        log(Level.ERROR, child(id) + what, null);
    }

    /** The message of {@code why} names the child, and says what follows. */
    void broken(Throwable why) {
        log(Level.ERROR, "Supervisor " + name + ": " + why.getMessage(), why.getCause());
    }

    void notAsked(String id, boolean killed, Throwable why) {
        String what = killed
                ? ": the kill of child " + id + ", or an earlier request to end, has failed. The child may still run."
                : ": child " + id + " could not be asked to end, so it is killed.";
        log(Level.ERROR, "Supervisor " + name + what, why);
    }

    void notCarriedOut(SupervisorMachine.Action action, Throwable cause) {
        log(
                Level.ERROR,
                "Supervisor " + name + " could not carry out " + action
                        + ". The supervisor skips this step and continues; please report this.",
                cause);
    }

    void over(Exit exit) {
        if (exit.kind() == Exit.Kind.FAILED) {
            String what = exit.cause().map(Throwable::getMessage).orElse("Supervisor " + name + " has failed.");
            log(Level.ERROR, what, null);
        }
        Agenda present = lines;
        if (present != null) {
            present.execute(present::close);
        }
    }

    private String child(String id) {
        return "Supervisor " + name + ": child " + id;
    }

    private void log(Level level, String what, @Nullable Throwable cause) {
        Agenda present = lines;
        if (present == null) {
            present = time.agenda("supervisor-log " + name);
            lines = present;
        }
        present.execute(() -> LOG.log(level, what, cause));
    }
}
