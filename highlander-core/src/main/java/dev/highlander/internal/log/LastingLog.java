package dev.highlander.internal.log;

import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * A logger for the outcomes of children and runs, which go on for their grace while the JVM shuts down. The JDK's own logging closes its
 * handlers as soon as the shutdown begins, so warnings and errors then go to standard error. Lines of the level INFO go to the
 * console that has shown the latest such line before the shutdown.
 */
public final class LastingLog implements System.Logger {
    private static volatile boolean isForwarded;

    private final System.Logger log;
    private volatile @Nullable JdkConsole consoleBeforeShutdown;

    private LastingLog(System.Logger log) {
        this.log = log;
    }

    public static System.Logger named(String name) {
        System.Logger log = System.getLogger(name);
        return "java.logging".equals(log.getClass().getModule().getName()) ? new LastingLog(log) : log;
    }

    /** Says whether a framework forwards the lines of a shutdown to its own log. */
    public static void leaveToFramework(boolean forwards) {
        isForwarded = forwards;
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
        JdkConsole console = consoleInPlaceOfLog(level);
        if (console != null) {
            console.info(text, null, cause);
            return;
        }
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
        JdkConsole console = consoleInPlaceOfLog(level);
        if (console != null) {
            console.info(format, values, null);
            return;
        }
        log.log(level, bundle, format, values);
        if (isLost(level)) {
            System.err.println("highlander: " + (values == null ? format : MessageFormat.format(format, values)));
        }
    }

    /** The JDK removes the console at an unknown moment of the shutdown, so a line that also went to the log could appear twice. */
    private @Nullable JdkConsole consoleInPlaceOfLog(Level level) {
        if (isForwarded || level != Level.INFO) {
            return null;
        }
        // Read this first: it is only valid if the shutdown has not begun afterwards.
        JdkConsole present = JdkConsole.showingInfoOf(getName());
        if (isShuttingDown()) {
            return consoleBeforeShutdown;
        }
        consoleBeforeShutdown = present;
        return null;
    }

    private static boolean isLost(Level level) {
        return !isForwarded && level.compareTo(Level.WARNING) >= 0 && isShuttingDown();
    }

    private static boolean isShuttingDown() {
        try {
            return Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
        } catch (IllegalStateException _) { // the JDK has no other way to ask
            return true;
        }
    }
}
