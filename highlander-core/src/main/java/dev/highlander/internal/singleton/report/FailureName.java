package dev.highlander.internal.singleton.report;

import dev.highlander.internal.supervisor.DeadComponentException;
import dev.highlander.internal.thread.FutureFailures;
import dev.highlander.supervisor.CommandFailedException;

/** Names a failure for anything but the log. It leaves out the message of the application's exceptions, which may hold secrets. */
public final class FailureName {
    private FailureName() {}

    public static String of(Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        if (cause instanceof CommandFailedException command) {
            return "exit status " + command.status();
        }
        return cause instanceof DeadComponentException
                ? String.valueOf(cause.getMessage())
                : cause.getClass().getName();
    }

    static String endingSentence(Throwable failure) {
        String name = of(failure);
        return name.endsWith(".") ? name : name + ".";
    }
}
