package dev.highlander.cli.jobfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.highlander.cli.NeedsUnix;
import dev.highlander.cli.guard.OnLoss;
import dev.highlander.job.JobSpec;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsUnix
class JobFileTest {
    /** The keys of this job begin in line 3. */
    private static final String JOB = "jobs:\n  a:\n";

    @TempDir
    private Path directory;

    private JobFile read(byte[] bytes) throws IOException {
        return JobFile.read(Files.write(directory.resolve("jobs.yaml"), bytes), false);
    }

    private List<String> errors(String text) throws IOException {
        JobFile file = read(text.getBytes(StandardCharsets.UTF_8));
        assertThat(file.jobs()).isEmpty();
        return file.errors().stream()
                .map(error -> error.replace(directory + "/", ""))
                .toList();
    }

    private List<JobDefinition> jobs(String text) throws IOException {
        JobFile file = read(text.getBytes(StandardCharsets.UTF_8));
        assertThat(file.errors()).isEmpty();
        return file.jobs();
    }

    private static String job(String keys) {
        return JOB + keys.indent(4);
    }

    static String example(String language) throws IOException {
        String pages =
                Files.readString(Path.of("../docs/agent.md")) + Files.readString(Path.of("../docs/reference/agent.md"));
        return pages.split("```" + language + "\n", 2)[1].split("```", 2)[0];
    }

    @Test
    void the_example_of_the_page_means_what_the_page_says() throws IOException {
        List<JobDefinition> jobs = jobs(example("yaml"));

        JobDefinition relay = jobs.get(0);
        assertThat(relay.words()).containsExactly("/usr/local/bin/mail-relay", "--batch", "10");
        assertThat(relay.environment()).isEqualTo(Map.of("LOG_LEVEL", "info"));
        assertThat(relay.environmentFile()).contains(Path.of("/etc/mail-relay.env"));
        assertThat(relay.preferredNodes()).containsExactly("web-1");
        assertThat(relay.child().meaning()).contains("ALWAYS");
        assertThat(relay.keepsOutput()).isTrue();
        JobDefinition backup = jobs.get(1);
        assertThat(backup.line()).isEqualTo(14);
        assertThat(backup.words()).containsExactly("/bin/sh", "-c", "pg_dump --compress=6 app > app.gz");
        assertThat(backup.workingDirectory()).contains(Path.of("/srv/backup"));
        assertThat(backup.child().meaning()).contains("NEVER");
        JobDefinition.Timing timing = backup.timing().orElseThrow();
        assertThat(timing.timeLimit()).contains(Duration.ofHours(2));
        assertThat(timing.retries()).isEqualTo(2);
        assertThat(timing.retryPause()).hasSeconds(10);
        assertThat(timing.catchUp()).contains(Duration.ofHours(6));
        assertThat(timing.overlap()).isEqualTo(JobSpec.Overlap.SKIP);
        assertThat(timing.ping()).contains(URI.create("https://monitor.example/backup"));
        assertThat(NextTicks.describe(
                        new JobFile(Path.of("jobs.yaml"), jobs, List.of()), Instant.parse("2027-03-27T00:00:00Z")))
                .isEqualTo(example("text"));
    }

    @Test
    void a_file_means_the_same_however_it_was_saved() throws IOException {
        String text = example("yaml");
        List<String> hashes = jobs(text).stream().map(JobDefinition::hash).toList();

        for (byte[] saved : List.of(
                ("\ufeff" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + text).getBytes(StandardCharsets.UTF_16LE),
                ("---\n" + text.replace("time-limit", "Time_Limit").replace("catch-up", "catchUp") + "---\n")
                        .replace("jobs:", "JOBS:")
                        .replace("Europe/Berlin", "europe/berlin")
                        .getBytes(StandardCharsets.UTF_8))) {
            assertThat(read(saved).jobs()).extracting(JobDefinition::hash).isEqualTo(hashes);
        }
    }

    @Test
    void values_stay_as_they_were_typed() throws IOException {
        JobDefinition job = jobs(job("""
                command: [x, no, 027, 1.10, null, ~, ""]
                restart: always
                environment: {A: no, B: 027, C: "", D: $HOME}
                keep-output: No
                on-loss: KILL""")).get(0);

        assertThat(job.words()).containsExactly("x", "no", "027", "1.10", "null", "~", "");
        assertThat(job.environment()).isEqualTo(Map.of("A", "no", "B", "027", "C", "", "D", "$HOME"));
        assertThat(job.keepsOutput()).isFalse();
        assertThat(job.stopMethod().onLoss()).isEqualTo(OnLoss.KILL);
    }

    @Test
    void a_command_in_one_line_is_split_as_a_shell_would() throws IOException {
        assertThat(jobs(job("every: 1h\ncommand: relay --name 'a b' \"c\\\"d\" e\\ f '$x' # why"))
                        .get(0)
                        .words())
                .containsExactly("relay", "--name", "a b", "c\"d", "e f", "$x");
    }

    @Test
    void defaults_are_merged_skipped_or_cancelled() throws IOException {
        List<JobDefinition> jobs = jobs("""
                defaults:
                  environment: {A: "1", B: "2"}
                  ping: http://monitor.example/
                  time-limit: 1h
                  restart: always
                  backoff: 7s
                  ready-timeout: 9s
                jobs:
                  daemon: &daemon {shell: x, restart: on-failure, environment: {B: "3"}}
                  once: {<<: *daemon, restart: never, environment: ""}
                  nightly: {shell: x, schedule: "@daily", ping: "", time-limit: 0}
                """);

        assertThat(jobs.get(0).environment()).isEqualTo(Map.of("A", "1", "B", "3"));
        assertThat(jobs.get(0).child().meaning().toString())
                .contains("ON_FAILURE", "PT7S")
                .doesNotContain("PT9S");
        assertThat(jobs.get(1).environment()).isEmpty();
        assertThat(jobs.get(1).child().isIdle("backoff")).isFalse();
        assertThat(jobs.get(2).child().meaning()).contains("NEVER");
        assertThat(jobs.get(2).timing().orElseThrow().ping()).isEmpty();
        assertThat(jobs.get(2).timing().orElseThrow().timeLimit()).isEmpty();
    }

    /** Bash replaces itself with a single command, so the worker does get the signal. */
    @Test
    void term_to_first_is_valid_for_a_script_without_exec() throws IOException {
        String text = job("restart: always\nterm-to: first\ncommand: [bash, -c, worker]");
        JobFile file = read(text.getBytes(StandardCharsets.UTF_8));

        assertThat(file.errors()).isEmpty();
    }

    @Test
    void the_hash_changes_with_every_key() throws IOException {
        List<String> ofAll = List.of(
                "user: u",
                "environment: {A: b}",
                "environment: {A: c}",
                "environment: {B: c}",
                "environment-file: /e",
                "working-directory: /e",
                "keep-output: false",
                "preferred-nodes: [n]",
                "avoided-nodes: [n]",
                "on-loss: kill",
                "term-to: first",
                "grace: 1s",
                "restart: never",
                "backoff: 2s",
                "ready-when: 'port:1'",
                "ready-when: 'port:1', ready-timeout: 1s",
                "on-change: y",
                "pod-label: a=b",
                "address: 'http://a'",
                "enabled: true");
        List<String> ofSchedules = List.of(
                "zone: Asia/Tokyo",
                "time-limit: 1h",
                "catch-up: 1h",
                "mail-to: a",
                "mail-to: [a, b]",
                "mail-to: a, mail-on: failure",
                "on-failure: a",
                "outlast: 0",
                "outlast: 5m",
                "retries: 1",
                "retries: 1, retry-pause: 1s",
                "overlap: wait",
                "same-machine: m",
                "background: keep",
                "started-by-anybody: true",
                "ping: 'http://a'",
                "");
        List<String> bodies = Stream.of(
                        ofAll.stream()
                                .map(keys ->
                                        "shell: x, " + (keys.startsWith("restart") ? "" : "restart: always, ") + keys),
                        ofSchedules.stream().map(keys -> "shell: x, schedule: '@daily', " + keys),
                        Stream.of(
                                "command: [a, b], every: 1h",
                                "command: [ab], every: 1h",
                                "command: [ab], every: 2h",
                                "shell: x, schedule: '@hourly'"))
                .flatMap(some -> some)
                .toList();

        assertThat(jobs("jobs:\n" + lines(bodies.size(), i -> "  j" + i + ": {" + bodies.get(i) + "}")))
                .extracting(JobDefinition::hash)
                .doesNotHaveDuplicates();
        assertThat(String.join(" ", bodies)).contains(Setting.BY_NAME.keySet());
    }

    @Test
    void the_hash_ignores_order_spelling_and_standard_values() throws IOException {
        String hash = jobs(job("shell: x\nschedule: 0 0 * * MON\ntime-limit: 1h\navoided-nodes: [a, b]"))
                .get(0)
                .hash();

        assertThat(jobs("""
                defaults: {time-limit: 60m, restart: never, zone: Etc/UTC}
                jobs:
                  a: {avoided-nodes: "b, a", grace: 5s, schedule: "0  0 * * mon", command: [/bin/sh, -c, x]}
                """).get(0).hash()).isEqualTo(hash);
    }

    @Test
    void a_catch_up_of_zero_keeps_its_hash_and_still_counts_as_a_change() throws IOException {
        JobDefinition plain = fileWith("every: 1h").jobs().get(0);
        JobDefinition zero = fileWith("every: 1h\ncatch-up: 0").jobs().get(0);

        assertThat(zero.hash()).isEqualTo(plain.hash());
        assertThat(zero.meansTheSameAs(plain)).isFalse();
    }

    @Test
    void a_recipient_is_never_an_option_a_program_a_file_or_a_header() throws IOException {
        for (String wrong :
                List.of("-t", "|cat", "/tmp/box", "a, -t", "a -t", "a\nBcc: b", "\"|cat\"", ":include:/a", "a,")) {
            assertThat(fileWith("every: 1h\nmail-to: " + Yaml.quoted(wrong)).errors())
                    .as(wrong)
                    .hasSize(1);
        }
        assertThat(fileWith("every: 1h\nmail-on: failure").errors()).hasSize(1);
        assertThat(fileWith("every: 1h\nmail-to: root, o'neil+db@example.com")
                        .jobs()
                        .get(0)
                        .audience()
                        .mailTo())
                .containsExactly("o'neil+db@example.com", "root");
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments("# nothing\n", 1, "The file is empty"),
                arguments("jobs:\n", 1, "has no jobs"),
                arguments("jobs:\n  - shell: x\n", 1, "without dashes"),
                arguments("*/5 * * * * backup\n", 1, "agent --import"),
                arguments("0 5 * * * backup\n", 1, "agent --import"),
                arguments("jobs:\n\ta:\n\t\tshell: x\n", 2, "indented with a tab"),
                arguments("default: {}\n" + job("shell: x"), 1, "Did you mean defaults?"),
                arguments("defaults: {schedule: '@daily'}\n" + job("shell: x"), 1, "can't have a default"),
                arguments("defaults: {zone: Mars}\n" + job("shell: x"), 1, "not a time zone"),
                arguments(job("shell: x") + "---\njobs:\n", 5, "no jobs"),
                arguments(job("shell: x") + "  a: {shell: y}\n", 4, "already in line 2"),
                arguments(job("shell: x") + "  A\u200b: {shell: y}\n", 4, "looks like the job in line 2"),
                arguments("jobs:\n  '#1': {shell: x, schedule: '@daily'}\n", 2, "can't be a numeric key"),
                arguments(job("shell: x\n# every: 1h"), 2, "restart: always"),
                arguments(job("shell: x\nevry: 1h"), 4, "Did you mean every?"),
                arguments("jobs:\n  a-${STAGE}: {shell: x, every: 1h}\n", 2, "unresolved variable ${STAGE}"),
                arguments(job("shell: x\nevery: 1h\nsame-machine: $(STAGE)"), 5, "unresolved variable $(STAGE)"),
                arguments(job("user: u"), 2, "nothing to run"),
                arguments("jobs:\n  -\ta: x\n", 2, "has a tab"),
                arguments(job("shell:x\nuser: u"), 3, "no colon and space"),
                arguments(job("shell: x\0"), 3, "U+0000"),
                arguments(job("shell: \u201cx\u201d"), 3, "curly quotes"),
                arguments(job("shell: \"grep \\d\""), 3, "Use single quotes"),
                arguments(job("shell: a\u00a0b"), 3, "no-break space"),
                arguments(job("shell:\u00a0x\nuser: u"), 3, "no-break space"),
                arguments("```yaml\n" + job("shell: x") + "```\n", 1, "Markdown"),
                arguments(job("shell: 'x"), 3, "never closed"),
                arguments(job("shell: echo \"\ud83d\ude00 # b\""), 3, "write shell: 'echo \"\ud83d\ude00 # b\"'"),
                arguments(job("command: notify #ops"), 3, "write command: \"notify #ops\""),
                arguments(job("command:\n- notify\n- #ops"), 5, "write - \"#ops\""),
                arguments(job("shell: ! grep x"), 3, "Write shell: \"! grep x\""),
                arguments(job("shell: [ -f x ] && y"), 3, "Write shell: \"[ -f x ] && y\""),
                arguments(job("shell: echo a: b"), 3, "Write shell: \"echo a: b\""),
                arguments(job("command: a | b"), 3, "write shell: \"a | b\""),
                arguments(job("command: A=1 b"), 3, "needs a shell"),
                arguments(job("command: [relay --fast]"), 3, "Put a comma"),
                arguments(job("command: [rm, *.log]"), 3, "put quotes around"),
                arguments(job("command: []"), 3, "is empty"),
                arguments(job("command: [x]\nshell: /bin/bash"), 4, "both command and shell"),
                arguments(job("shell: x\nShell: y"), 4, "already set in line 3"),
                arguments(job("shell: x\nschedule:"), 4, "has no value"),
                arguments(job("shell: x\nschedule: 0 25 * * *"), 4, "Use 0 to 23"),
                arguments(job("shell: x\nschedule: '@reboot'"), 4, "restart: always"),
                arguments(job("shell: x\ndirectory: /a"), 4, "Did you mean working-directory?"),
                arguments(job("shell: x\nworking-directory: ~/a"), 4, "not an absolute path"),
                arguments(job("shell: x\nuser: --help"), 4, "not the name of a user"),
                arguments(job("shell: x\ngrace: 5"), 4, "has no unit"),
                arguments(job("shell: x\nretries: 1"), 4, "this job is a daemon"),
                arguments(job("shell: x\nready-timeout: 1s"), 4, "without ready-when"),
                arguments(job("shell: x\nbackoff: 1s\nrestart: never"), 4, "with restart: never"),
                arguments(job("shell: x\nenvironment: {A-B: c}"), 4, "not valid in a shell"),
                arguments(job("shell: x\nenvironment: {A: b, A: c}"), 4, "set twice"),
                arguments(job("shell: x\nschedule: '@daily'\nrestart: always"), 5, "applies only to daemons"),
                arguments(job("shell: x\nschedule: '@daily'\nretries: 101"), 5, "Use 0 to 100"),
                arguments(job("shell: x\nschedule: '@daily'\nretry-pause: 1s"), 5, "without retries"),
                arguments(job("shell: x\nschedule: '@daily'\nping: file:///a"), 5, "http or https"),
                arguments(job("shell: x\nschedule: '@daily'\nzone: Europe/Berln"), 5, "Did you mean Europe/Berlin?"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void a_mistake_gets_one_error_with_its_line_and_cause(String text, int line, String cause) throws IOException {
        assertThat(errors(text))
                .singleElement()
                .asString()
                .startsWith("jobs.yaml:" + line + ": ")
                .contains(cause);
    }

    @Test
    void the_first_value_that_needs_quotes_is_shown_with_them() throws IOException {
        assertThat(errors(job("schedule: */5 * * * *\nshell: echo a: b")))
                .singleElement()
                .asString()
                .startsWith("jobs.yaml:3: ")
                .endsWith("Write schedule: \"*/5 * * * *\"");
        assertThat(errors(job("shell: echo a: b"))).singleElement().asString().endsWith("Write shell: \"echo a: b\"");
        assertThat(errors(job("shell: x\nschedule: @daily # at night")))
                .singleElement()
                .asString()
                .endsWith("Write schedule: \"@daily\"");
    }

    @Test
    void all_errors_of_valid_yaml_come_at_once() throws IOException {
        List<String> errors =
                errors("jobs:\n" + lines(30, i -> "  j" + i + ":\n    shell: x\n    every: 1h\n    retrys: 3"));

        assertThat(errors).hasSize(30);
        assertThat(errors.get(29)).isEqualTo("jobs.yaml:121: The key \"retrys\" is unknown. Did you mean retries?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " A=hunter2",
                " [A=hunter2]",
                " {A=hunter2}",
                " {A: x,hunter2}",
                " {A: @hunter2}",
                "\n  - A=hunter2",
                "\n  A: *hunter2",
                "\n  A: !hunter2",
                "\n  A: !x!hunter2",
                "\n  A: &hunter2",
                "\n  shell: @hunter2",
                "\n  A: x #hunter2",
                "\n  A: hunter2: x",
                "\n  A: {hunter2}",
                "\n  A: \"hunter2\\q\"",
                "\n  A: 'hunter2",
                "\n  A: \"hunter2\\0\"",
                "\n  A=hunter2: x",
                "\nA: hunter2",
                "\nA=hunter2: x"
            })
    void no_error_shows_the_value_of_a_variable(String variables) throws IOException {
        assertThat(errors(job("shell: x\nenvironment:" + variables)))
                .isNotEmpty()
                .noneMatch(error -> error.contains("hunter2"));
    }

    @Test
    void a_file_that_cannot_be_read_is_an_error() throws IOException {
        assertThat(JobFile.read(directory.resolve("none"), false).errors().toString())
                .contains("no such file");
        assertThat(JobFile.read(directory, false).errors().toString()).contains("it is a directory");
        assertThat(read(new byte[] {'a', (byte) 0xe4, ':'}).errors().toString()).contains("not UTF-8");
    }

    static Stream<Arguments> excesses() {
        String variables = lines(200, i -> "    A" + i + ": b");
        return Stream.of(
                arguments("more than 2097152 bytes", "#".repeat(JobFile.MAX_BYTES + 1)),
                arguments("more than 100000 bytes", job("shell: " + "x".repeat(100_001))),
                arguments("10 levels", "[".repeat(100_000)),
                arguments("100000 keys and values", "[" + "a,".repeat(200_000) + "]"),
                arguments("at most 5000", "jobs:\n" + lines(5001, i -> "  j" + i + ":")),
                arguments("8 MB", "- &a0 x\n" + lines(40, i -> "- &a" + (i + 1) + " [*a" + i + ", *a" + i + "]")),
                arguments(
                        "8 MB",
                        "defaults:\n  environment:\n" + variables + "jobs:\n" + lines(3000, i -> "  j" + i + ":")),
                arguments(
                        "100000 keys and values",
                        "jobs:\n  j: &j {command: " + "x ".repeat(150) + "}\n" + lines(1000, i -> "  j" + i + ": *j")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("excesses")
    void a_file_beyond_a_limit_is_refused(String limit, String text) throws IOException {
        assertThat(errors(text)).singleElement().asString().contains(limit);
    }

    @Test
    void an_emoji_may_stand_anywhere_in_a_long_file() throws IOException {
        String comment = "\ud83d\ude00".repeat(40_000) + "\n";

        assertThat(jobs("#" + comment + job("shell: x\nevery: 1h"))).hasSize(1);
        assertThat(jobs("# " + comment + job("shell: x\nevery: 1h"))).hasSize(1);
    }

    @Test
    void the_most_jobs_are_read() throws IOException {
        assertThat(jobs("jobs:\n" + lines(5000, i -> "  j" + i + ": {command: [x, y], schedule: '@daily', grace: 1s}")))
                .hasSize(5000);
    }

    private static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", "", "\n"));
    }

    private JobFile fileWith(String keys) throws IOException {
        return read(job("shell: x\n" + keys).getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void a_job_that_loses_its_schedule_does_not_become_a_daemon() throws IOException {
        JobFile slip =
                read(("defaults: {restart: always}\n" + job("shell: x\n# every: 1h")).getBytes(StandardCharsets.UTF_8));

        assertThat(fileWith("# every: 1h").errorsAfter(fileWith("every: 1h"))).hasSize(1);
        assertThat(slip.errorsAfter(slip)).isEmpty();
        assertThat(slip.errorsAfter(fileWith("every: 1h"))).hasSize(1);
        assertThat(slip.errorsAfter(fileWith("every: 1h\nenabled: false"))).hasSize(1);
        assertThat(errors("defaults: {same-machine: m, restart: always}\n" + job("shell: x")))
                .hasSize(1);

        JobFile daemon = fileWith("restart: always");
        assertThat(daemon.errorsAfter(fileWith("every: 1h"))).isEmpty();
        assertThat(daemon.jobs().get(0).hash()).isEqualTo(slip.jobs().get(0).hash());
    }

    @Test
    void a_default_of_restart_counts_only_in_a_document_without_scheduled_jobs() throws IOException {
        String daemons = "defaults: {restart: always}\njobs:\n  relay: {shell: x}\n";
        String report = "  report: {shell: x, every: 1h}\n";

        assertThat(errors(daemons + report)).singleElement().asString().startsWith("jobs.yaml:3: ");
        assertThat(jobs(daemons + "---\njobs:\n" + report + "  later: {shell: x, enabled: false}\n"))
                .hasSize(2);
    }

    @Test
    void the_check_says_what_is_off_and_what_runs_more_than_once() throws IOException {
        JobFile off = fileWith("every: 36h\nenabled: false");

        assertThat(off.jobs()).isEmpty();
        assertThat(NextTicks.describe(off, Instant.EPOCH)).contains("switched off");
        assertThat(NextTicks.describe(fileWith("restart: never"), Instant.EPOCH))
                .contains("each machine");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "every: 0s",
                "every: 1h, schedule: '@daily'",
                "every: 1h, zone: UTC",
                "every: 1h, same-machine: true",
                "every: 1h, same-machine: '#7'",
                "every: 1h, same-machine: A",
                "every: 1h, preferred-nodes: web",
                "restart: always, same-machine: m"
            })
    void a_rate_or_a_shared_machine_that_makes_no_sense_is_refused(String keys) throws IOException {
        assertThat(errors("defaults: {same-machine: m}\njobs:\n  b: {shell: x, every: 1h}\n  a: {shell: x, " + keys
                        + "}"))
                .singleElement()
                .asString()
                .startsWith("jobs.yaml:4: ");
    }
}
