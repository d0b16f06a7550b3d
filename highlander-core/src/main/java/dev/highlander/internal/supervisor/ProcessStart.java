package dev.highlander.internal.supervisor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts a process, and leaves none behind if the start fails. At the limit of processes, Java can start one and then
 * have no thread to wait for it. Java reports that as a failed start, although the process runs.
 */
@FunctionalInterface
public interface ProcessStart {
    /** The environment variable that identifies the processes of one start. Only Linux shows it to other processes. */
    String MARK = "HIGHLANDER_PROCESS";

    long POLL_NANOS = 5_000_000L;

    /** Starts the process, as {@link ProcessBuilder#start} does. Tests replace this. */
    Process start(ProcessBuilder builder) throws IOException;

    /** Starts the process. If this method throws, no process is left running. */
    default Process startOrKill(ProcessBuilder builder) throws IOException {
        String mark = UUID.randomUUID().toString();
        builder.environment().put(MARK, mark);
        try {
            return start(builder);
        } catch (IOException e) { // there is no process
            throw e;
        } catch (Throwable t) {
            killAll(List.of(mark));
            throw t;
        }
    }

    /** Kills the processes that have one of these marks, until none is left. */
    static void killAll(Collection<String> marks) {
        boolean interrupted = false;
        List<ProcessHandle> left = carriers(marks);
        while (!left.isEmpty()) {
            left.forEach(ProcessHandle::destroyForcibly);
            interrupted |= Thread.interrupted(); // or parkNanos would return at once
            LockSupport.parkNanos(POLL_NANOS);
            left = carriers(marks);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<ProcessHandle> carriers(Collection<String> marks) {
        return ProcessHandle.allProcesses()
                .filter(process -> carries(process, marks))
                .toList();
    }

    /** Whether the process has one of the marks in its environment. A dead process has no environment, even before it is reaped. */
    private static boolean carries(ProcessHandle process, Collection<String> marks) {
        try {
            Path environment = Path.of("/proc", Long.toString(process.pid()), "environ");
            String variables = new String(Files.readAllBytes(environment), StandardCharsets.ISO_8859_1);
            return marks.stream().anyMatch(mark -> variables.contains(MARK + "=" + mark));
        } catch (IOException _) { // the process is gone, or belongs to another user
            return false;
        }
    }
}
