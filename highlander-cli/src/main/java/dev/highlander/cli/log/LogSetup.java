package dev.highlander.cli.log;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import dev.highlander.internal.log.TypedLog;
import org.jspecify.annotations.Nullable;

/**
 * Configures Logback, which loads this service with the first logger. A configuration file would noticeably delay the
 * node's first claim.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
    /** The capacity of the queue, in lines. Further lines are dropped, so that logging never blocks on standard error. */
    private static final int MAX_WAITING = 4096;

    private static final int LAST_LINES_MILLIS = 500;
    private static volatile @Nullable AsyncAppender queue;

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        TypedLog.writeWith(new LibraryLines());
        LogEncoder encoder = new LogEncoder(Logging.chosenFormat());
        encoder.setContext(context);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(context);
        appender.setName("stderr");
        appender.setTarget("System.err"); // standard output belongs to the command that is run
        appender.setEncoder(encoder);
        appender.start();
        AsyncAppender behind = new AsyncAppender();
        behind.setContext(context);
        behind.setName("behind");
        behind.setQueueSize(MAX_WAITING);
        behind.setDiscardingThreshold(0);
        behind.setNeverBlock(true);
        behind.setMaxFlushTime(LAST_LINES_MILLIS);
        behind.addAppender(appender);
        behind.addFilter(new Filter<>() {
            @Override
            public FilterReply decide(ILoggingEvent event) {
                return isToldOtherwise(event) ? FilterReply.DENY : FilterReply.NEUTRAL;
            }
        });
        behind.start();
        queue = behind;
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.addAppender(behind);
        Level level = Level.toLevel(Logging.chosenLevel());
        root.setLevel(level.isGreaterOrEqual(Level.INFO) ? Level.WARN : level);
        // The narrator tells users all that they must know. The library's log appears only with -v.
        context.getLogger("dev.highlander").setLevel(level);
        for (String name : Logging.ALWAYS_SHOWN) {
            context.getLogger(name).setLevel(level.isGreaterOrEqual(Level.INFO) ? Level.INFO : level);
        }
        if (!Logging.hasAdvice()) {
            context.getLogger(Logging.ADVICE).setLevel(Level.OFF);
        }
        context.getLogger(Logging.JOBS).setLevel(root.getLevel());
        context.getLogger("org.jgroups").setLevel(level); // the lock service already reports JGroups' warnings, once
        // The driver would log each poll with -vv, and the output of jobs that it stores.
        context.getLogger("org.mongodb").setLevel(Level.WARN);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /**
     * Whether {@code event} is the library's message about an ignored kill. It is dropped, because its remedy is meant for
     * programmers. The narrator reports the child instead if it stays stuck.
     */
    static boolean isToldOtherwise(ILoggingEvent event) {
        return LibraryLines.in(event, TypedLog.IgnoredKill.class).isPresent();
    }

    /** Waits briefly for the queued lines. Nothing is logged afterwards. */
    public static void end() {
        AsyncAppender present = queue;
        if (present != null) {
            present.stop();
        }
    }
}
