package dev.highlander.spring;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** What is logged by {@link System.Logger} while this is open. */
public final class Log implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final List<String> withErrors = new CopyOnWriteArrayList<>();
    private final Logger logger;
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            synchronized (lines) {
                String text = new SimpleFormatter().formatMessage(line);
                if (line.getThrown() != null) {
                    withErrors.add(text + " " + line.getThrown());
                }
                lines.add(text);
                lines.notifyAll();
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private Log(Logger logger) {
        this.logger = logger;
        logger.addHandler(handler);
    }

    public static Log of(String name) {
        return new Log(Logger.getLogger(name));
    }

    public List<String> all() {
        return lines;
    }

    /** The lines that carry an exception, each followed by it. */
    public List<String> withErrors() {
        return withErrors;
    }

    /** The first line with that in it, once it has come. */
    public String awaits(String part) throws InterruptedException {
        long end = System.nanoTime() + 120_000_000_000L;
        synchronized (lines) {
            while (true) {
                for (String line : lines) {
                    if (line.contains(part)) {
                        return line;
                    }
                }
                long left = (end - System.nanoTime()) / 1_000_000;
                if (left <= 0) {
                    throw new AssertionError("Nobody has logged \"" + part + "\", but: " + lines);
                }
                lines.wait(left);
            }
        }
    }

    @Override
    public void close() {
        logger.removeHandler(handler);
    }
}
