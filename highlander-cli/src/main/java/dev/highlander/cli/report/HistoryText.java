package dev.highlander.cli.report;

import dev.highlander.lock.Namespace;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Formats the history of terms as a table or as JSON. */
public final class HistoryText {
    private static final List<String> HEADER =
            List.of("KEY", "TOKEN", "NODE", "STARTED", "ENDED", "OUTCOME", "STATUS", "REASON", "ADDRESS");
    private static final String UNKNOWN = "-";

    private HistoryText() {}

    /**
     * A term.
     *
     * @param outcome {@code held}, {@code clean} or {@code lost}
     * @param reason why it ended, in a few words
     * @param status the exit status of the command, if it is remembered
     */
    public record Row(
            String key,
            long token,
            String node,
            Optional<String> address,
            Instant started,
            Optional<Instant> ended,
            String outcome,
            Optional<String> reason,
            OptionalInt status) {}

    public static String table(List<Row> rows) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(HEADER);
        rows.forEach(row -> lines.add(List.of(
                row.key(),
                Long.toString(row.token()),
                row.node(),
                seconds(row.started()),
                row.ended().map(HistoryText::seconds).orElse(UNKNOWN),
                row.outcome(),
                row.status().isPresent() ? Integer.toString(row.status().getAsInt()) : UNKNOWN,
                row.reason().orElse(UNKNOWN),
                row.address().orElse(UNKNOWN))));
        return StatusText.aligned(lines);
    }

    private static String seconds(Instant at) {
        return at.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    public static String json(Namespace namespace, List<Row> rows) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("namespace", namespace.name());
        fields.put("terms", rows);
        return Json.pretty(fields);
    }
}
