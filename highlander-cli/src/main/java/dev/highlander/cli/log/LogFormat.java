package dev.highlander.cli.log;

import dev.highlander.cli.input.Converters;
import dev.highlander.cli.input.PrintableText;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;

/** How lines on standard error are written. */
public enum LogFormat {
    /** For people. */
    TEXT,
    /** One JSON object per line, for every message. */
    JSON;

    private static final String OURSELVES = "highlander";

    /** Formats a message of highlander itself, without a line end. Only JSON shows the {@code details}. */
    public String line(String level, String message, Map<String, ?> details) {
        return this == TEXT
                ? OURSELVES + ": " + PrintableText.escaped(message)
                : JsonLine.of(Instant.now(), level, OURSELVES, message, details, "");
    }

    /** Formats a line that the job {@code key} has written. */
    public String output(String key, String line) {
        return this == TEXT
                ? PrintableText.stack(key + ": " + line.replace('\r', ' ')).stripTrailing()
                : JsonLine.of(Instant.now(), "INFO", "output", line, Map.of("key", key), "");
    }

    static final class Converter extends Converters.OfChoice<LogFormat> {
        Converter() {
            super(LogFormat.class);
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
