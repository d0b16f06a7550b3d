package dev.highlander.supervisor;

import dev.highlander.supervisor.ChildState.Phase;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The errors of calls that a supervisor refuses. Each says what to do.
 *
 * @param supervisor its name
 */
record Refusals(String supervisor) {
    RuntimeException ending() {
        return new IllegalStateException("Supervisor " + supervisor + " is ending or has ended. Start another one.");
    }

    RuntimeException unknown(String id, List<String> known) {
        return new IllegalArgumentException(
                "Supervisor " + supervisor + " has no child " + id + ". It has " + known + ".");
    }

    RuntimeException present(ChildState same) {
        return new IllegalArgumentException("Supervisor " + supervisor + " has a child " + same.traits.id() + " already"
                + (same.isPresent() ? "." : ", which does not run: restart or delete it."));
    }

    RuntimeException running(ChildState child, String what) {
        String state = child.isPresent() ? child.phase == Phase.STUCK ? "is stuck" : "runs" : "is being restarted";
        return new IllegalStateException("Child " + child.traits.id() + " of supervisor " + supervisor + " " + state
                + ", so it can't be " + what + ". Terminate it first.");
    }

    RuntimeException notStarted(ChildState child, @Nullable Throwable cause) {
        String what = "Child " + child.traits.id() + " of supervisor " + supervisor + " could not be started.";
        return new StartFailedException(what, cause);
    }

    RuntimeException calledOff(ChildState child) {
        String what = "The start of child " + child.traits.id() + " was cancelled, because the child was terminated.";
        return new StartFailedException(what, null);
    }

    RuntimeException stuck(ChildState child, @Nullable Throwable cause) {
        RuntimeException refusal = new KillIgnoredException(supervisor, List.of(child.traits.id()));
        if (cause != null) {
            refusal.initCause(cause);
        }
        return refusal;
    }
}
