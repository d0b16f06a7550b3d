package dev.highlander.cli.report;

import dev.highlander.cli.log.LogFormat;
import dev.highlander.compatibility.JsonFields;
import dev.highlander.compatibility.Promises;
import dev.highlander.compatibility.Samples;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The JSON that commands print. Most names in it are those of internal records, so a mere renaming would break scripts. */
class PromisedJsonTest {
    private static final Namespace NAMESPACE = new Namespace("sample");

    @Test
    void scripts_find_the_same_fields() throws IOException {
        List<String> lines = new ArrayList<>();
        for (StatusSource.StatusView view : Samples.of(StatusSource.StatusView.class)) {
            lines.addAll(JsonFields.ofSample("status", StatusText.json(NAMESPACE, view)));
            lines.addAll(JsonFields.ofSample("status --watch", StatusText.jsonLine(NAMESPACE, view, Instant.EPOCH)));
            lines.addAll(JsonFields.ofSample("where", StatusText.json(NAMESPACE, view.rows())));
        }
        String history = HistoryText.json(
                NAMESPACE, Samples.of(HistoryText.Row.class), Samples.of(JobStatus.class), List.of("sample"), 1);
        lines.addAll(JsonFields.ofSample("history", history));
        lines.addAll(JsonFields.types("log", LogFormat.JSON.line("INFO", "a message", Map.of())));
        lines.addAll(JsonFields.types("log of output", LogFormat.JSON.output("report", "a line")));

        Promises.in("command-json.txt").areExactly(lines);
    }
}
