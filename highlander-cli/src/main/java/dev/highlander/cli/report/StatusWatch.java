package dev.highlander.cli.report;

import dev.highlander.Standstill;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.report.StatusSource.Row;
import dev.highlander.lock.Namespace;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows the state of all keys repeatedly. A terminal gets a redrawn table, a pipe a line for each change, and JSON a line for
 * each reading. An outage is reported and does not end the watch. With JSON, that report goes to standard error.
 */
public final class StatusWatch {
    private static final String CLEAR = "\033[H\033[J";

    /** The form of the output. */
    public enum Form {
        SCREEN,
        LINES,
        JSON
    }

    private final StatusSource source;
    private final Namespace namespace;
    private final Form form;
    private final PrintStream out;
    private final PrintStream err;
    private final Supplier<Instant> clock;

    private Map<String, Row> last = Map.of();
    private List<Standstill> lastStandstills = List.of();
    private @Nullable String trouble;

    public StatusWatch(
            StatusSource source,
            Namespace namespace,
            Form form,
            PrintStream out,
            PrintStream err,
            Supplier<Instant> clock) {
        this.source = source;
        this.namespace = namespace;
        this.form = form;
        this.out = out;
        this.err = err;
        this.clock = clock;
    }

    /** Watches until the output is closed, or a signal ends the process. */
    public void run(Duration interval) throws InterruptedException {
        long next = System.nanoTime();
        while (look()) {
            next = Math.max(next + interval.toNanos(), System.nanoTime());
            Thread.sleep(Duration.ofNanos(next - System.nanoTime()).toMillis());
        }
    }

    /** Reads and shows the state once. Returns false if the output is closed. */
    boolean look() {
        try {
            show(source.read(), source.standstills());
            trouble = null;
        } catch (FailedException e) {
            String message = String.valueOf(e.getMessage());
            if (form == Form.SCREEN) {
                out.print(CLEAR + StatusText.table(List.copyOf(last.values()), lastStandstills) + "\n\n" + now()
                        + "  This is how it was: " + message + "\n");
            } else if (!message.equals(trouble)) {
                (form == Form.JSON ? err : out).println(now() + " " + message);
            }
            trouble = message;
        }
        out.flush();
        return !out.checkError();
    }

    private void show(List<Row> rows, List<Standstill> standstills) {
        Map<String, Row> present = new LinkedHashMap<>();
        rows.forEach(row -> present.put(row.key(), row));
        switch (form) {
            case SCREEN -> out.print(CLEAR + StatusText.table(rows, standstills) + "\n\n" + now() + "\n");
            case JSON -> out.println(StatusText.jsonLine(namespace, rows, standstills, clock.get()));
            case LINES -> {
                if (trouble != null) {
                    out.println(now() + " The lock service can be asked again.");
                }
                rows.stream()
                        .filter(row -> !row.equals(last.get(row.key())))
                        .forEach(row -> out.println(now() + " " + StatusText.line(row)));
                last.keySet().stream()
                        .filter(key -> !present.containsKey(key))
                        .forEach(key -> out.println(now() + " " + key + " is held and wanted by nobody"));
                standstills.stream()
                        .filter(each -> !lastStandstills.contains(each))
                        .forEach(each -> out.println(now() + " " + StatusText.sentence(each)));
                lastStandstills.stream()
                        .filter(each -> !standstills.contains(each))
                        .forEach(each -> out.println(now() + " This is over: " + each));
            }
        }
        last = present;
        lastStandstills = standstills;
    }

    private String now() {
        return clock.get().truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
