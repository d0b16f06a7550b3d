package dev.highlander.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;

/** Messages of the library quote names and paths, which may contain control characters. */
class LogEncoderTest {
    @Test
    void a_log_line_and_its_stack_trace_show_control_characters_as_escapes() {
        String name = "web-1\r\033[2J";
        LoggingEvent event = new LoggingEvent(
                "", new LoggerContext().getLogger("any"), Level.ERROR, name + "\nb", new Error("a\033[2J"), null);

        String text = new String(new LogEncoder(LogFormat.TEXT).encode(event), Charset.defaultCharset());

        assertThat(text).contains("any: web-1\\r\\x1b[2J\\nb\njava.lang.Error: a\\x1b[2J\n\tat ");
    }
}
