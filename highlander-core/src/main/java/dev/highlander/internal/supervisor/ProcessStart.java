package dev.highlander.internal.supervisor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts a process, and leaves none behind if the start fails. At the limit of processes, Java can start one and then
 * have no thread to wait for it. Java reports that as a failed start, although the process runs.
 */
@FunctionalInterface
public interface ProcessStart {
    /** The environment variable that identifies a process left by a failed start. Only Linux shows it to other processes. */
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
            killAll(mark);
            throw t;
        }
    }

    private static void killAll(String mark) {
        boolean interrupted = false;
        List<ProcessHandle> left = carriers(mark);
        while (!left.isEmpty()) {
            left.forEach(ProcessHandle::destroyForcibly);
            interrupted |= Thread.interrupted(); // or parkNanos would return at once
            LockSupport.parkNanos(POLL_NANOS);
            left = carriers(mark);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<ProcessHandle> carriers(String mark) {
        return ProcessHandle.current()
                .descendants()
                .filter(process -> carries(process, mark))
                .toList();
    }

    /** Whether the process has the mark in its environment. A dead process has no environment, even before it is reaped. */
    private static boolean carries(ProcessHandle process, String mark) {
        try {
            Path environment = Path.of("/proc", Long.toString(process.pid()), "environ");
            return new String(Files.readAllBytes(environment), StandardCharsets.ISO_8859_1).contains(MARK + "=" + mark);
        } catch (IOException e) { // the process is gone
            return false;
        }
    }
}
