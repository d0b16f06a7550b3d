package dev.highlander.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.cli.report.StatusSource.Row;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.verdict.Concern;
import dev.highlander.internal.verdict.Concern.Level;
import dev.highlander.internal.verdict.JobFiles;
import dev.highlander.internal.verdict.Verdict;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Who holds what, for people and for programs. */
class StatusTextTest {
    private static final Row HELD = new Row(
            "mail-relay",
            "running",
            Optional.of("node-a"),
            Optional.of(Instant.parse("2026-01-02T03:04:05.678Z")),
            OptionalLong.of(42),
            Optional.of("10.0.0.1:4321"),
            Optional.of(List.of("node-b", "node-c")));
    private static final Row WANTED = new Row(
            "x",
            "wanted",
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            Optional.of(List.<String>of()));
    private static final Row ODD = new Row(
            "a \"b\" \\ é",
            "silent",
            Optional.of("n"),
            Optional.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            Optional.<List<String>>empty());

    static StatusSource.StatusView look(List<Row> rows, List<Standstill> standstills, List<String> gaps) {
        List<Concern> concerns = gaps.stream()
                .map(gap -> new Concern(
                        Level.WARNING, "STATUS_INCOMPLETE", "This status is incomplete.", gap, List.of(), true))
                .toList();
        return new StatusSource.StatusView(
                rows, standstills, gaps, List.of(), List.of(), JobFiles.NONE, Verdict.Overall.UNKNOWN, "", concerns);
    }

    @Test
    void keys_can_be_printed_as_a_table() {
        assertThat(StatusText.table(List.of(HELD, WANTED, ODD))).isEqualTo("""
                        KEY         STATE    NODE    SINCE                 TOKEN  ADDRESS        WAITING
                        mail-relay  running  node-a  2026-01-02T03:04:05Z  42     10.0.0.1:4321  node-b, node-c
                        x           wanted   -       -                     -      -              nobody
                        a "b" \\ é   silent   n       -                     -      -              -""");
    }

    @Test
    void nothing_is_a_table_without_rows() {
        assertThat(StatusText.table(List.of())).isEqualTo("KEY  STATE  NODE  SINCE  TOKEN  ADDRESS  WAITING");
    }

    @Test
    void problems_come_last_and_no_text_turns_its_line_around() {
        Row turned = new Row(
                "a\u202eb",
                "wanted",
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                Optional.empty());
        JobStatus job = JobRecord.blank(Key.of("backup"), "a\u200fb").status(0, 0, false, Optional.empty(), Map.of());
        List<Concern> concerns = List.of(
                new Concern(Level.PROBLEM, "NO_COPY", "a\u2067b", "", List.of(), false),
                new Concern(Level.NOTE, "PAUSED", "c", "", List.of(), false));

        String text = StatusText.table(new StatusSource.StatusView(
                List.of(turned),
                List.of(),
                List.of(),
                List.of(job),
                List.of(new StatusSource.ListRow("a\u202eb", 300, 4, 200, 2, 0)),
                JobFiles.NONE,
                Verdict.Overall.UNKNOWN,
                "",
                concerns));

        assertThat(text)
                .isASCII()
                .contains("300 jobs: 4 running, 200 waiting, 2 failing")
                .endsWith("note: c \nproblem: a\\u2067b ");
    }

    @Test
    void keys_can_be_printed_as_json() {
        JsonNode root =
                JsonMapper.shared().readTree(StatusText.json(new Namespace("shop"), List.of(HELD, WANTED, ODD)));

        assertThat(root).isEqualTo(JsonMapper.shared().readTree("""
                                        {"namespace": "shop", "keys": [
                                          {"key": "mail-relay", "state": "running", "node": "node-a", "since": "2026-01-02T03:04:05.678Z",
                                           "token": 42, "address": "10.0.0.1:4321", "waiting": ["node-b", "node-c"]},
                                          {"key": "x", "state": "wanted", "node": null, "since": null, "token": null, "address": null,
                                           "waiting": []},
                                          {"key": "a \\"b\\" \\\\ é", "state": "silent", "node": "n", "since": null, "token": null,
                                           "address": null, "waiting": null}]}
                                        """));
    }

    @Test
    void a_key_can_be_printed_as_a_line_of_a_log() {
        assertThat(StatusText.line(HELD))
                .isEqualTo("mail-relay running on node-a at 10.0.0.1:4321, token 42, waiting: node-b, node-c");
        assertThat(StatusText.line(WANTED)).isEqualTo("x wanted");
    }

    @Test
    void a_look_can_be_printed_as_a_line_of_json() {
        Standstill drained = new Standstill(Kind.NODE, "web-1", "anna", Instant.parse("2026-01-02T03:04:04Z"), true);
        String line = StatusText.jsonLine(
                Namespace.DEFAULT,
                look(List.of(HELD), List.of(drained), List.of()),
                Instant.parse("2026-01-02T03:04:05Z"));

        assertThat(line).doesNotContain("\n");
        assertThat(JsonMapper.shared().readTree(line).get("at").asString()).isEqualTo("2026-01-02T03:04:05Z");
        assertThat(JsonMapper.shared().readTree(line).get("standstills"))
                .isEqualTo(JsonMapper.shared().readTree("""
                        [{"kind": "node", "name": "web-1", "asker": "anna", "since": "2026-01-02T03:04:04Z", "lasting": true}]
                        """));
        assertThat(StatusText.table(look(List.of(), List.of(drained), List.of()))
                        .lines())
                .last()
                .isEqualTo("The node web-1 is drained since 2026-01-02T03:04:04Z, by anna.");
    }
}
