package dev.highlander.cli.report;

import dev.highlander.Standstill;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.report.StatusSource.Row;
import dev.highlander.cli.report.StatusSource.StatusView;
import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.verdict.Concern;
import dev.highlander.lock.Namespace;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats the state of all keys as a table or as JSON. */
public final class StatusText {
    private static final List<String> HEADER = List.of("KEY", "STATE", "NODE", "SINCE", "TOKEN", "ADDRESS", "WAITING");
    static final String UNKNOWN = "-";

    private StatusText() {}

    public static String table(List<Row> rows) {
        return aligned(HEADER, rows.stream().map(StatusText::cells));
    }

    /** The tables of keys and jobs, the standstills, and the concerns. The gravest come last, where a terminal leaves them in view. */
    public static String table(StatusView view) {
        String lines = Stream.concat(
                        view.standstills().stream().map(StatusText::sentence),
                        view.concerns().stream()
                                .sorted(Comparator.comparing(Concern::level).reversed())
                                .map(StatusText::line))
                .collect(Collectors.joining("\n"));
        String jobs = view.jobs().isEmpty() ? "" : JobsText.summary(view.jobs());
        return Stream.of(table(view.rows()), jobs, JobsText.lists(view.lists()), lines)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(jobs.isEmpty() ? "\n" : "\n\n"));
    }

    /** The headline, and a line for each concern. */
    public static String verdict(StatusView view) {
        return view.concerns().stream()
                .map(concern -> "\n" + line(concern))
                .collect(Collectors.joining("", view.headline() + ".", ""));
    }

    static String sentence(Standstill what) {
        String text = PrintableText.escaped(what.toString());
        return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
    }

    /** A table. Each row has as many cells as the header. */
    static String aligned(List<String> header, Stream<List<String>> rows) {
        List<List<String>> lines = Stream.concat(Stream.of(header), rows)
                .map(line -> line.stream().map(PrintableText::escaped).toList())
                .toList();
        int[] widths = IntStream.range(0, header.size())
                .map(column -> lines.stream()
                        .mapToInt(line -> line.get(column).length())
                        .max()
                        .orElse(0))
                .toArray();
        return lines.stream().map(line -> aligned(line, widths)).collect(Collectors.joining("\n"));
    }

    static String time(Optional<Instant> at) {
        return at.map(each -> each.truncatedTo(ChronoUnit.SECONDS).toString()).orElse(UNKNOWN);
    }

    private static List<String> cells(Row row) {
        return List.of(
                row.key(),
                row.state(),
                row.node().orElse(UNKNOWN),
                time(row.since()),
                row.token().isPresent() ? Long.toString(row.token().getAsLong()) : UNKNOWN,
                row.address().orElse(UNKNOWN),
                row.waiting()
                        .map(names -> names.isEmpty() ? "nobody" : String.join(", ", names))
                        .orElse(UNKNOWN));
    }

    private static String aligned(List<String> line, int[] widths) {
        StringBuilder text = new StringBuilder();
        for (int column = 0; column < widths.length; column++) {
            text.append(line.get(column))
                    .append(" ".repeat(widths[column] - line.get(column).length() + 2));
        }
        return text.toString().stripTrailing();
    }

    public static String json(Namespace namespace, List<Row> rows) {
        return Json.pretty(fields(namespace, rows));
    }

    public static String json(Namespace namespace, StatusView view) {
        Map<String, Object> fields = fields(namespace, view);
        fields.put("jobs", JobsText.json(view.jobs(), 1));
        fields.put("lists", view.lists());
        fields.put("files", view.files());
        return Json.pretty(fields);
    }

    /** Returns the JSON on one line, with the time of the reading. */
    static String jsonLine(Namespace namespace, StatusView view, Instant at) {
        Map<String, Object> fields = fields(namespace, view);
        fields.put("at", at);
        return Json.line(fields);
    }

    private static Map<String, Object> fields(Namespace namespace, StatusView view) {
        Map<String, Object> fields = fields(namespace, view.rows());
        fields.put("standstills", view.standstills());
        fields.put("gaps", view.gaps());
        fields.put("verdict", view.verdict());
        fields.put("headline", view.headline());
        fields.put("concerns", view.concerns());
        return fields;
    }

    private static Map<String, Object> fields(Namespace namespace, List<Row> rows) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("namespace", namespace.name());
        fields.put("keys", rows);
        return fields;
    }

    /** Other nodes have written parts of a concern, so it may have control characters. */
    static String line(Concern concern) {
        String level = concern.unknown() ? "" : concern.level().name().toLowerCase(Locale.ROOT) + ": ";
        String keys = concern.keys().isEmpty() ? "" : Sentences.list(concern.keys()) + ": ";
        return PrintableText.escaped(level + keys + concern.what() + " " + concern.remedy());
    }

    /** One key on one line, for a log. */
    static String line(Row row) {
        return row.key() + " " + row.state()
                + row.node().map(node -> " on " + node).orElse("")
                + row.address().map(address -> " at " + address).orElse("")
                + (row.token().isPresent() ? ", token " + row.token().getAsLong() : "")
                + row.waiting()
                        .filter(names -> !names.isEmpty())
                        .map(names -> ", waiting: " + String.join(", ", names))
                        .orElse("");
    }
}
