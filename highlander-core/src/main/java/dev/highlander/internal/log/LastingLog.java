package dev.highlander.internal.log;

import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * A logger for the outcomes of children and runs, which go on for their grace while the JVM shuts down. The JDK's own logging closes its
 * handlers as soon as the shutdown begins, so warnings and errors then go to standard error.
 */
public record LastingLog(System.Logger log) implements System.Logger {
    private static volatile boolean isForwarded;

    public static System.Logger named(String name) {
        System.Logger log = System.getLogger(name);
        return "java.logging".equals(log.getClass().getModule().getName()) ? new LastingLog(log) : log;
    }

    /** Says that a framework forwards the lines of a shutdown to its own log. */
    public static void leaveToFramework() {
        isForwarded = true;
    }

    @Override
    public String getName() {
        return log.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
        return log.isLoggable(level);
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String text, @Nullable Throwable cause) {
        log.log(level, bundle, text, cause);
        if (isLost(level)) {
            System.err.println("highlander: " + text);
            if (cause != null) {
                cause.printStackTrace(System.err);
            }
        }
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... values) {
        log.log(level, bundle, format, values);
        if (isLost(level)) {
            System.err.println("highlander: " + (values == null ? format : MessageFormat.format(format, values)));
        }
    }

    private static boolean isLost(Level level) {
        try {
            return !isForwarded
                    && level.compareTo(Level.WARNING) >= 0
                    && Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
        } catch (IllegalStateException shuttingDown) { // the JDK has no other way to ask
            return true;
        }
    }
}
