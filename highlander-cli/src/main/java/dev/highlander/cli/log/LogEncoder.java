package dev.highlander.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.internal.log.TypedLog;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;

/** Writes a log event as one line. A stack trace follows the line in text, and is a field in JSON. */
final class LogEncoder extends EncoderBase<ILoggingEvent> {
    private static final byte[] NOTHING = {};

    private final LogFormat format;

    /** This class is loaded for the first line that shows a time, because most starts need no zone. */
    private static final class Times {
        static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
                .withZone(Logging.zone());
    }

    LogEncoder(LogFormat format) {
        this.format = format;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        String stack = thrown == null ? "" : ThrowableProxyUtil.asString(thrown);
        // The job of an agent is named after its key.
        TypedLog.OfJob ofJob = LibraryLines.in(event, TypedLog.OfJob.class).orElse(null);
        if (format == LogFormat.JSON) {
            String line = JsonLine.of(
                    event.getInstant(),
                    event.getLevel().toString(),
                    event.getLoggerName(),
                    event.getFormattedMessage(),
                    ofJob != null
                            ? Map.of("thread", event.getThreadName(), "key", ofJob.job())
                            : Map.of("thread", event.getThreadName()),
                    stack);
            return (line + "\n").getBytes(StandardCharsets.UTF_8);
        }
        String text = ofJob != null ? "highlander: " + ofJob.job() + ": the job " + ofJob.predicate() : text(event);
        return (PrintableText.escaped(text) + "\n" + PrintableText.stack(stack)).getBytes(Charset.defaultCharset());
    }

    private static String text(ILoggingEvent event) {
        String logger = event.getLoggerName();
        if (event.getLevel().isGreaterOrEqual(Level.INFO)
                && (Logging.ALWAYS_SHOWN.contains(logger) || logger.equals(Logging.JOBS))) {
            return "highlander: " + event.getFormattedMessage(); // same form as the narrator's lines
        }
        return Times.FORMAT.format(event.getInstant())
                + String.format(" %-5s ", event.getLevel()) + event.getLoggerName() + ": "
                + event.getFormattedMessage();
    }

    @Override
    public byte[] headerBytes() {
        return NOTHING;
    }

    @Override
    public byte[] footerBytes() {
        return NOTHING;
    }
}
