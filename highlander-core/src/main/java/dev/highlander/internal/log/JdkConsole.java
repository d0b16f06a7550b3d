package dev.highlander.internal.log;

import java.util.logging.ConsoleHandler;
import java.util.logging.Filter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A console of the JDK's own logging, which still prints after the shutdown has removed and closed it. Use this class only for a logger
 * of that module, because an image from jlink may lack it.
 */
record JdkConsole(Logger source, Handler handler) {
    /** Returns the console that now shows the level INFO of the logger {@code name}, if the shutdown will remove it. */
    static @Nullable JdkConsole showingInfoOf(String name) {
        Logger source = Logger.getLogger(name);
        boolean hasOtherManager = LogManager.getLogManager().getClass() != LogManager.class;
        if (hasOtherManager || !source.isLoggable(Level.INFO)) {
            return null;
        }
        for (Logger each = source; each != null; each = each.getUseParentHandlers() ? each.getParent() : null) {
            for (Handler handler : each.getHandlers()) {
                if (handler instanceof ConsoleHandler && handler.getLevel().intValue() <= Level.INFO.intValue()) {
                    return new JdkConsole(source, handler);
                }
            }
        }
        return null;
    }

    void info(String text, Object @Nullable [] values, @Nullable Throwable cause) {
        LogRecord line = new LogRecord(Level.INFO, text);
        line.setLoggerName(source.getName());
        line.setParameters(values);
        line.setThrown(cause);
        Filter filter = source.getFilter();
        if (filter == null || filter.isLoggable(line)) {
            handler.publish(line);
        }
    }
}
