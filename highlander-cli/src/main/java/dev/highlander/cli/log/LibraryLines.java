package dev.highlander.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import dev.highlander.internal.log.TypedLog;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Attaches a typed line of the library to its log event, where the filter and the encoder find it. */
final class LibraryLines implements TypedLog.Writer {
    @Override
    public void write(System.Logger log, System.Logger.Level level, TypedLog.Line line, @Nullable Throwable cause) {
        LoggerFactory.getLogger(log.getName())
                .atLevel(level == System.Logger.Level.WARNING ? Level.WARN : Level.valueOf(level.name()))
                .addKeyValue("line", line)
                .setCause(cause)
                .log(line.text());
    }

    static <T extends TypedLog.Line> Optional<T> in(ILoggingEvent event, Class<T> type) {
        return Stream.ofNullable(event.getKeyValuePairs())
                .flatMap(List::stream)
                .map(pair -> pair.value)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }
}
