package dev.highlander.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.Ports;
import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.Shutdown;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The page stays true while runs end, keys pause and Postgres stops. The outage comes last, because the other tests need calm. */
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PageOverTimeIT {
    private static final int LAST = Integer.MAX_VALUE;
    /** A test ends a run by a file. Each job has a preferred node, so that the balance leaves it alone. */
    private static final String JOBS = """
            import:
              shell: |
                echo reading; until [ -e %1$s/import ]; do sleep 0.1; done
                seq 20000; printf 'ERROR the disk is full\\rok\\n'; exit 3
              schedule: '@yearly'
              preferred-nodes: [a]
            sync:
              shell: |
                while [ -e %1$s/hold ]; do sleep 0.1; done
                echo >> %1$s/runs; echo "failure $(wc -l < %1$s/runs)."; exit 3
              schedule: '@yearly'
              preferred-nodes: [a]
            backup: {shell: 'until [ -e %1$s/backup ]; do sleep 0.1; done', schedule: '@yearly', preferred-nodes: [b]}
            quiet: {shell: 'echo secret', schedule: '@yearly', keep-output: false, preferred-nodes: [a]}
            relay: {shell: 'echo "term $HIGHLANDER_TOKEN."; exec sleep 3600', restart: always, preferred-nodes: [a]}
            invoices: {shell: 'true', schedule: '@yearly', same-machine: billing, preferred-nodes: [a]}
            """;

    /** A reload needs HUP, and the build may run under nohup. */
    private static final List<String> WITH_HUP = Stream.concat(
                    Stream.of("env", "--default-signal=HUP"), Browser.LAUNCHER.stream())
            .toList();

    private final Belongings belongings = new Belongings();
    private final Stage stage = belongings.keep(new Stage(WITH_HUP, List.of("a", "b"), ComponentNode.LEASE));
    private Browser browser;
    private Path signals;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        signals = folder;
        browser = belongings.keep(new Browser());
        stage.open(JOBS.formatted(signals));
        stage.awaitCalm(7);
    }

    @AfterEach
    void no_script_has_failed() {
        assertThat(browser.errors()).isEmpty();
    }

    @AfterAll
    void stop() {
        belongings.close();
    }

    private void open(String address) {
        browser.open(stage.page().resolve(address));
        browser.awaitText("#site", "Live");
    }

    private void signIn() {
        browser.click(".opened button");
        enterToken(stage.token());
    }

    private void enterToken(String token) {
        browser.awaitText("dialog[open]", "Password");
        browser.run("document.querySelector('dialog input').value = arguments[0]", token);
        browser.type("dialog input", Keys.ENTER);
    }

    private void request(String action, String name) {
        await().atMost(Duration.ofMinutes(2))
                .until(() -> stage.request(action, name).statusCode() == 200);
    }

    private static String row(String name) {
        return ".keys tr[data-id^='" + name + "/']";
    }

    private static String button(String label) {
        return "button[aria-label='" + label + "']";
    }

    private void showTwoHundredJobs() throws IOException {
        open("");
        browser.run(Files.readString(Path.of("src/test/resources/two-hundred-jobs.js")));
        browser.awaitText(".summary", "200 jobs");
    }

    @Test
    @Order(1)
    void an_open_run_gets_its_final_output_with_the_error_in_sight() throws Exception {
        request("start", "import");
        open("#key=import");
        browser.click(".runs a");
        signIn();
        browser.awaitText("pre", "reading");

        Files.createFile(signals.resolve("import"));

        assertThat(browser.awaitText("pre", "20000")).endsWith("20000 ERROR the disk is full ok");
        browser.awaitText(".runs", "Failed", "Its beginning was not kept.");
        assertThat(browser.run("const text = document.querySelector('pre');"
                        + " return text.scrollHeight - text.scrollTop - text.clientHeight < 2"))
                .isEqualTo("true");
    }

    @Test
    @Order(2)
    void the_state_and_the_remedy_of_a_failure_lead_to_its_output_on_a_phone() {
        open("#key=relay");
        signIn();
        browser.emulate(360, 500, "light");
        for (String link : List.of(row("import") + " a.state", ".concerns a.button")) {
            browser.run("location.hash = ''");
            browser.click(link);

            browser.awaitText("pre", "ERROR");
            browser.awaitTrue("document.querySelector('pre').getBoundingClientRect().top < innerHeight / 2");
        }
    }

    @Test
    @Order(3)
    void the_end_of_the_output_is_in_sight_after_the_password_and_after_a_second_tap() throws Exception {
        String isEndInSight = """
                ((bottom = document.querySelector('pre')?.getBoundingClientRect().bottom) =>
                  bottom > 100 && bottom <= innerHeight + 1)()""";
        for (int[] size : new int[][] {{1280, 800}, {390, 664}, {664, 390}}) {
            open("");
            browser.emulate(size[0], size[1], "light");
            browser.click(row("import") + " a.state");
            browser.awaitText(".opened", "Show output");
            tap(".opened button");
            enterToken(stage.token());
            browser.awaitText("pre", "ERROR");
            browser.awaitTrue(isEndInSight);
            browser.screenshot("end-of-output-" + size[0]);

            browser.run("scrollTo(0, 0)");
            tap(".concerns a.button");
            browser.awaitTrue(isEndInSight);
        }
    }

    /** Unlike {@link Browser#click}, this does not scroll. */
    private void tap(String selector) {
        browser.run("document.querySelector(arguments[0]).click()", selector);
    }

    /** Lets {@code change} alter each {@code picture} that the server sends from now on. */
    private void changePictures(String change) {
        browser.run("""
                const real = fetch;
                window.fetch = async (url, options) => {
                  if (!url.includes('api/state')) return real(url, options);
                  const picture = await (await real(url, options)).json();
                """ + change + "; return new Response(JSON.stringify(picture)); };");
    }

    private void screenshots(String name, String selector) throws IOException {
        for (int[] size : new int[][] {{1280, 800}, {390, 664}}) {
            browser.emulate(size[0], size[1], "light");
            browser.run("document.querySelector(arguments[0]).scrollIntoView({block: 'center'})", selector);
            browser.screenshot(name + "-" + size[0]);
        }
    }

    @Test
    @Order(4)
    void the_output_of_a_failed_run_stays_when_the_job_runs_again_and_when_the_run_leaves_the_history()
            throws Exception {
        request("start", "sync");
        open("");
        browser.click(row("sync") + " a.state");
        signIn();
        browser.awaitText("pre", "failure 1.");
        browser.emulate(390, 664, "light");
        browser.run("document.querySelector('.opened').scrollIntoView({block: 'end'})");

        request("start", "sync");

        browser.awaitTrue("document.querySelector('.opened a') !== null");
        assertThat(browser.text("pre")).isEqualTo("failure 1.");
        assertThat(browser.run(
                        "return document.querySelector('.opened').getBoundingClientRect().bottom <= innerHeight + 1"))
                .as("the output and the link to the newer run are in sight")
                .isEqualTo("true");
        screenshots("newer-run", ".opened");

        changePictures("picture.keys[0].jobs[0].runs.length = 1");
        browser.awaitText(".summary", "no longer in the history");
        assertThat(browser.text("pre")).isEqualTo("failure 1.");

        browser.click(".opened a");
        browser.awaitText("pre", "failure 2.");
    }

    @Test
    @Order(5)
    void a_job_counts_as_failed_while_it_runs_again() throws Exception {
        Files.createFile(signals.resolve("hold"));
        request("start", "sync");
        open("");
        browser.awaitText(row("sync") + " [data-label=State]", "Running");

        assertThat(browser.text(".choice [data-id=failed]")).isEqualTo("Failed 2");
        browser.click(".choice [data-id=failed]");
        assertThat(browser.text(".name a")).isEqualTo("import sync");
    }

    /** The run of the previous test still waits for its signal. */
    @Test
    @Order(6)
    void a_manual_run_that_waits_is_shown() throws Exception {
        request("start", "sync");
        open("");

        browser.awaitText(row("sync") + " [data-label='Next run']", "manual run waits");
        browser.awaitText(".concerns", "A manual run is waiting");
        screenshots("waiting-run", row("sync"));
        assertThat(status()).contains("A manual run is waiting");
    }

    @Test
    @Order(7)
    void a_waiting_run_that_a_drain_drops_is_called_a_manual_one() throws Exception {
        FutureTask<?> drain = new FutureTask<>(() -> stage.request("drain", "a"));
        new Thread(drain).start();
        open("");
        String concerns = browser.awaitText(".concerns", "was missed");
        Files.delete(signals.resolve("hold"));
        drain.get();

        assertThat(concerns).contains("sync: The last manual run was missed").doesNotContain("A new run is under way");
        assertThat(status()).contains("The last manual run was missed").doesNotContain("is waiting");
    }

    @Test
    @Order(8)
    void the_dialog_of_an_undrain_says_that_scheduled_jobs_may_return() throws Exception {
        open("");
        browser.click(".nodes " + button("Undrain: a"));
        String dialog = browser.awaitText("dialog[open]", "Undrain");
        screenshots("undrain", "dialog");
        enterToken(stage.token());
        browser.awaitText(".nodes [data-id=a]", "Up");

        assertThat(dialog).contains("scheduled jobs", "move").doesNotContain("stays there");
    }

    @Test
    @Order(9)
    void the_move_of_an_operator_is_named_and_the_balance_does_not_push_it_out() throws Exception {
        open("#key=relay");
        browser.click(".summary " + button("Move: relay"));
        enterToken(stage.token());
        browser.awaitText(".answer", "Done");
        open("");
        browser.awaitText(".moves", "relay b a");

        changePictures("""
                const at = seconds => new Date(Date.parse(picture.at) + seconds * 1000).toISOString();
                for (const second of [0, 5, 10, 15]) {
                  const left = {node: 'b', began: at(-9), ended: at(second), precision: 'exact', reason: 'stepped down'};
                  picture.keys.push({key: 'balanced-' + second, state: 'idle', jobs: [], terms: [{node: 'a', began: at(second)}, left]});
                }
                """);

        assertThat(browser.awaitText(".moves", "balanced-15"))
                .containsPattern("relay b a [^.]* An operator moved it\\.")
                .contains("Its node was drained.");
        screenshots("moves", ".moves");
    }

    private String status() throws IOException {
        ProcessBuilder command = highlander("status");
        command.environment().put("HIGHLANDER_LOCKS", stage.server().url());
        return new String(command.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static ProcessBuilder highlander(String... words) {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(Browser.LAUNCHER.stream(), Stream.of(words)).toList());
        builder.environment().keySet().removeIf(variable -> variable.startsWith("HIGHLANDER_"));
        builder.environment().put("HIGHLANDER_CONFIG", "/dev/null");
        return builder.redirectErrorStream(true);
    }

    @Test
    @Order(LAST - 2)
    void a_shared_key_goes_when_it_leaves_the_job_file() throws Exception {
        open("");
        browser.awaitText(row("billing"), "keeps its jobs on one machine");

        stage.reload(JOBS.formatted(signals).replace("same-machine: billing, ", ""));

        browser.awaitNone(row("billing"));
        assertThat(browser.text(".summary")).doesNotContain("billing");
        browser.open(stage.page("b")); // this page has never seen the key
        browser.awaitText(".keys", "invoices");
        browser.awaitNone(row("billing"));
    }

    @Test
    void an_agent_on_redis_serves_a_page_that_starts_a_job_and_shows_its_output(@TempDir Path folder) throws Exception {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        Path jobs = Files.writeString(folder.resolve("jobs.yaml"), """
                jobs:
                  export: {shell: 'echo the disk is full; exit 3', schedule: '@yearly', user: '%s'}
                """.formatted(System.getProperty("user.name")));
        Path token = Files.writeString(folder.resolve("token"), stage.token());
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
        URI page = URI.create("http://127.0.0.1:" + Ports.take() + "/");
        try (RedisServer redis = RedisServer.start()) {
            ProcessBuilder command = highlander(
                    "agent",
                    "--locks=" + redis.url(),
                    "--node=solo",
                    "--lease=" + ComponentNode.LEASE.toSeconds() + "s",
                    "--http=" + page.getPort(),
                    "--control",
                    "--token-file=" + token,
                    jobs.toString());
            command.environment()
                    .put("HIGHLANDER_OUTPUT_DIRECTORY", folder.resolve("output").toString());
            Process agent =
                    command.redirectOutput(folder.resolve("log").toFile()).start();
            try {
                await().atMost(Duration.ofMinutes(2))
                        .ignoreExceptions()
                        .untilAsserted(() ->
                                page.resolve("api/state").toURL().openStream().close());
                browser.open(page.resolve("#key=export"));
                browser.awaitText(".summary", "Idle", "solo");
                browser.click(button("Run now: export"));
                enterToken(stage.token());
                browser.click(".concerns a.button");

                browser.awaitText("pre", "the disk is full");
                browser.awaitText("#site", "Live", "Redis");
            } finally {
                agent.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void the_panel_of_a_resumed_daemon_gets_the_output_of_its_new_process() {
        open("#key=relay");
        signIn();
        String earlier = browser.awaitText("pre", "term ");

        request("pause", "relay");
        request("resume", "relay");

        browser.awaitTrue(
                "![undefined, arguments[0]].includes(document.querySelector('pre')?.innerText.trim())", earlier);
    }

    @Test
    void a_sign_out_hides_output_that_was_still_loading() {
        open("#key=relay");
        browser.run("""
                const real = fetch;
                window.fetch = async (url, options) => {
                  const text = await (await real(url, options)).text();
                  if (url.includes('output')) await new Promise(resolve => { window.release = resolve; });
                  return new Response(text);
                };
                """);
        signIn();
        browser.awaitTrue("window.release !== undefined");

        browser.click("#site button");
        browser.run("release(); return fetch('api/state').then(() => fetch('api/state'))");

        assertThat(browser.text(".opened")).contains("Output needs the password.");
        assertThat(browser.count("pre")).isZero();
    }

    @Test
    void a_job_shows_the_pause_of_its_shared_key_and_its_row_can_end_it() throws Exception {
        request("pause", "billing");
        open("");
        browser.awaitText(row("invoices"), "Paused", "with billing", "when resumed");

        assertThat(stage.request("resume", "invoices").body()).contains("not_done", "resume billing");

        browser.click(button("Actions: invoices"));
        browser.click(row("invoices") + " " + button("Resume: billing"));
        enterToken(stage.token());
        browser.awaitText(row("invoices"), "Idle");
    }

    @Test
    @Order(LAST - 1)
    void a_run_that_goes_on_during_a_drain_is_no_downtime() throws Exception {
        request("start", "backup");
        open("#key=backup");
        browser.awaitText(".runs", "Running");
        String holder = browser.text(".facts .node");
        FutureTask<?> drain = new FutureTask<>(() -> stage.request("drain", holder));
        new Thread(drain).start();
        stage.await("the drain", state -> state.contains("\"drain\":"));
        Instant later = Instant.now().plusSeconds(4);

        stage.await("a later reading", state -> timeAfter("\"at\":", state).isAfter(later));

        browser.awaitText("[data-id=terms]", "It is still running.");
        Files.createFile(signals.resolve("backup"));
        drain.get();
        String moved = stage.await(
                "the move", Pattern.compile("\"backup\".*?\"ended\"").asPredicate());
        assertThat(timeAfter("\"key\":\"backup\".*?\"terms\".*?\"node\":\"" + holder + "\".*?\"lastSeen\":", moved))
                .isAfter(later);
    }

    private static Instant timeAfter(String pattern, String json) {
        return Instant.parse(Pattern.compile(pattern + "\"([^\"]+)")
                .matcher(json)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    @Test
    void two_handovers_four_seconds_apart_are_two_rows() throws Exception {
        showTwoHundredJobs();

        browser.run("""
                picture.keys = picture.keys.slice(0, 2);
                picture.keys.forEach((key, at) => { key.terms[0].began = key.terms[1].ended = ago(1 + at * 4 / 60); });
                """);

        browser.awaitText(".summary", "2 jobs");
        assertThat(browser.count(".moves tbody tr")).isEqualTo(2);
    }

    @Test
    void going_back_after_a_minute_raises_no_alarm_and_returns_to_the_row() throws Exception {
        showTwoHundredJobs();
        browser.emulate(1400, 400, "light");
        browser.click(row("job-12") + " .name a");
        browser.awaitText("h1", "job-12");

        browser.run("""
                const [real, alarm] = [Date.now, document.getElementById('alarm')];
                Date.now = () => real() + 60_000;
                window.alarms = '';
                new MutationObserver(() => { alarms += alarm.innerText; }).observe(alarm, {childList: true});
                history.back();
                """);

        browser.awaitText(".summary", "200 jobs");
        assertThat(browser.run("return alarms")).isEmpty();
        assertThat(browser.focused()).isEqualTo("job-12");
        assertThat(browser.run("return Math.abs(document.activeElement.getBoundingClientRect().top) < 50"))
                .isEqualTo("true");
    }

    @Test
    void back_closes_a_dialog_and_a_closed_dialog_leaves_no_step_behind() {
        open("");
        browser.click(row("relay") + " .name a");
        browser.click(".summary " + button("Pause: relay"));
        browser.awaitText("dialog[open]", "Pause");

        browser.run("history.back()");

        browser.awaitNone("dialog[open]");
        assertThat(browser.text("h1")).isEqualTo("relay");
        browser.click(button("Pause: relay"));
        browser.press(Keys.ESCAPE);
        browser.awaitTrue("history.state === null");
        browser.run("history.back()");
        browser.awaitText(".totals", "jobs");
    }

    @Test
    void the_focus_stays_near_its_row_and_a_receipt_of_success_leaves() throws Exception {
        showTwoHundredJobs();
        browser.run("""
                const state = fetch;
                window.fetch = async (url, options) => {
                  if (options.method !== 'POST') return state();
                  const isDrain = JSON.parse(options.body).action === 'drain';
                  picture.nodes[0].drain = {name: 'a', asker: 'anna', since: ago(0), lasting: true};
                  return new Response(JSON.stringify({outcome: isDrain ? 'done' : 'not_done', message: '', warnings: []}));
                };
                """);

        browser.type(button("Drain: a"), Keys.ENTER);
        browser.click("dialog[open] .primary");
        browser.awaitText(".nodes", "Undrain");
        assertThat(browser.focused()).isEqualTo("Undrain: a");
        browser.awaitNone(".answer");

        browser.press(Keys.ENTER);
        browser.click("dialog[open] .primary");
        browser.click(".answer button");
        assertThat(browser.focused()).isEqualTo("Undrain: a");

        browser.click(button("Drain: b"));
        browser.awaitText("dialog[open]", "all work will stop");
    }

    @Test
    void a_missing_output_a_missing_run_and_an_impossible_password_are_named() {
        request("start", "quiet");
        open("#key=quiet&job=quiet&run=2020-01-01T00%3A00%3A00Z%2F1");
        browser.awaitText(".summary", "no longer in the history");

        browser.click(".runs a");
        browser.click(".opened button");
        enterToken("   ");
        browser.awaitText("dialog[open]", "only spaces");
        enterToken("pässword");
        browser.awaitText("dialog[open]", "beyond ASCII");
        enterToken(stage.token());

        assertThat(browser.awaitText(".opened", "keep-output: false")).doesNotContain("Java");
    }

    @Test
    @Order(LAST)
    void in_an_outage_output_stays_nothing_is_known_or_changed_and_a_panel_recovers_after_it() throws Exception {
        open("#key=relay");
        signIn();
        browser.awaitText("pre", "term ");

        stage.server().stop(Shutdown.FAST);

        browser.awaitText(".opened", "can't be reached");
        assertThat(browser.text("pre")).contains("term ");
        screenshots("outage", ".opened");

        browser.open(stage.page("a"));
        assertThat(browser.awaitText("#view", "Singletons, jobs and nodes are not known."))
                .doesNotContain("0 jobs", "Check that the nodes use");

        browser.open(stage.page().resolve("#key=relay"));
        signIn();
        browser.click(button("Pause: relay"));
        browser.click("dialog[open] .primary");
        assertThat(browser.awaitText(".answer", "Not done")).doesNotContain("may have worked");
        browser.awaitText(".opened", "can't be reached");

        stage.server().startAgain();

        browser.awaitText("pre", "term ");
    }
}
