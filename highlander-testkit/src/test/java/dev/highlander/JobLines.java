package dev.highlander;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;

/** Collects the log lines of jobs from the current thread, so tests in virtual time can run side by side. */
final class JobLines extends StreamHandler {
    private final Thread thread = Thread.currentThread();
    private final List<String> lines = new ArrayList<>();

    private final Level level;

    private JobLines(Level level) {
        this.level = level;
    }

    static List<String> in(Level level, Runnable action) {
        return in("dev.highlander.job", level, action);
    }

    static List<String> in(String logger, Level level, Runnable action) {
        Logger log = Logger.getLogger(logger);
        JobLines handler = new JobLines(level);
        log.addHandler(handler);
        try {
            action.run();
        } finally {
            log.removeHandler(handler);
        }
        return handler.lines;
    }

    @Override
    public synchronized void publish(LogRecord line) {
        if (Thread.currentThread().equals(thread) && line.getLevel().equals(level)) {
            lines.add(line.getMessage());
        }
    }
}
