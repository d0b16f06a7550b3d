package dev.highlander.spring.internal.singleton;

import dev.highlander.internal.log.LastingLog;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Forwards Highlander's log lines to the application's log while the JVM shuts down. Highlander uses {@link System.Logger},
 * which {@code java.util.logging} backs by default. Boot bridges that library, but the JVM removes the bridge when its shutdown
 * begins. Singletons are still stopping then.
 */
final class ShutdownLogging implements Filter {
    /** All loggers that Highlander uses in an application. A filter applies only to its own logger, not to those below it. */
    static final List<Logger> LOGGERS = List.of(
            Logger.getLogger("dev.highlander"),
            Logger.getLogger("dev.highlander.advice"),
            Logger.getLogger("dev.highlander.cluster"),
            Logger.getLogger("dev.highlander.jdbc"),
            Logger.getLogger("dev.highlander.job"),
            Logger.getLogger("dev.highlander.lock"),
            Logger.getLogger("dev.highlander.lock.outage"),
            Logger.getLogger("dev.highlander.postgres"),
            Logger.getLogger("dev.highlander.requests"),
            Logger.getLogger("dev.highlander.spring"),
            Logger.getLogger("dev.highlander.supervisor"));

    private static final Logger ROOT = Logger.getLogger("");
    private static final ShutdownLogging ONLY = new ShutdownLogging();

    /** Prevents endless recursion if the application itself logs to {@code java.util.logging}. */
    private final ThreadLocal<Boolean> carrying = new ThreadLocal<>();

    private ShutdownLogging() {}

    /** Installs the forwarding as a filter, because loggers keep their filters when the shutdown removes their handlers. */
    static void carry() {
        LastingLog.leaveToFramework();
        if (ROOT.getHandlers().length == 0) {
            return; // another log manager is installed, and handles the shutdown itself
        }
        for (Logger logger : LOGGERS) {
            if (logger.getFilter() == null) {
                logger.setFilter(ONLY);
            }
        }
    }

    @Override
    public boolean isLoggable(LogRecord line) {
        if (ROOT.getHandlers().length > 0 || carrying.get() != null) {
            return true;
        }
        carrying.set(true);
        try {
            write(line, LogFactory.getLog(line.getLoggerName()));
        } finally {
            carrying.remove();
        }
        return true;
    }

    private static void write(LogRecord line, Log log) {
        String text = new SimpleFormatter().formatMessage(line);
        int level = line.getLevel().intValue();
        if (level >= Level.SEVERE.intValue()) {
            log.error(text, line.getThrown());
        } else if (level >= Level.WARNING.intValue()) {
            log.warn(text, line.getThrown());
        } else if (level >= Level.INFO.intValue()) {
            log.info(text, line.getThrown());
        } else {
            log.debug(text, line.getThrown());
        }
    }
}
