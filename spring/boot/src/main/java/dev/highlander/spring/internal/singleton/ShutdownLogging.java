package dev.highlander.spring.internal.singleton;

import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Carries what is logged while the JVM ends to where the application logs. Highlander's loggers are the platform's, behind
 * which are those of {@code java.util.logging} unless told otherwise; Boot carries on what those are told, but they are
 * silenced at the very beginning of the JVM's end, while singletons are still being stopped.
 */
final class ShutdownLogging implements Filter {
    /** All that run in an application. A filter counts for its own logger only, not for those below it. */
    static final List<Logger> LOGGERS = List.of(
            Logger.getLogger("dev.highlander"),
            Logger.getLogger("dev.highlander.cluster"),
            Logger.getLogger("dev.highlander.jdbc"),
            Logger.getLogger("dev.highlander.lock"),
            Logger.getLogger("dev.highlander.postgres"),
            Logger.getLogger("dev.highlander.requests"),
            Logger.getLogger("dev.highlander.spring"),
            Logger.getLogger("dev.highlander.supervisor"));

    private static final Logger ROOT = Logger.getLogger("");
    private static final ShutdownLogging ONLY = new ShutdownLogging();

    /** Where the application's logging is that same one. */
    private final ThreadLocal<Boolean> carrying = new ThreadLocal<>();

    private ShutdownLogging() {}

    /** From now on, if there is something to lose; filters are what these loggers keep when they are silenced. */
    static void carry() {
        if (ROOT.getHandlers().length == 0) {
            return; // another manager of loggers, which has ways of its own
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
