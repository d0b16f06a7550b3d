package dev.highlander.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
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

/** The page in a real browser, with three agents on Postgres. The faults come last, because the other tests need calm. */
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PageIT {
    private static final String MARKUP = "<img src=x onerror=document.title=1>";
    private static final String ODD_NODE = "<b>c</b>&amp;";
    private static final String ODD_KEY = MARKUP + "#?&=%/" + "x".repeat(60);
    private static final int LAST = Integer.MAX_VALUE;
    /** Each job has a preferred node, or the balance could move it while a test presses its button. */
    private static final String JOBS = """
            relay: {command: [sleep, '3600'], preferred-nodes: [a], restart: always}
            poller: {command: [sleep, '3600'], preferred-nodes: [b], restart: always}
            report: {shell: 'mkdir first-report && echo fine || sleep 3600', schedule: '@yearly', preferred-nodes: [a]}
            invoices:
              shell: |
                printf '\\033[31mred\\033[0m \\033]0;title\\007%1$s\\n10%%%%\\r100%%%%\\nbell\\007 \\342\\200\\256gpj.exe\\n'; exit 3
              schedule: '@yearly'
              preferred-nodes: [a]
            '%2$s': {command: [sleep, '3600'], preferred-nodes: ['%3$s'], restart: always}
            """.formatted(MARKUP, ODD_KEY, ODD_NODE);

    private final Belongings belongings = new Belongings();
    private final Stage stage =
            belongings.keep(new Stage(Browser.LAUNCHER, List.of("a", "b", ODD_NODE), ComponentNode.LEASE));
    private Browser browser;
    private FaultPanel panel;

    @BeforeAll
    void start() throws Exception {
        browser = belongings.keep(new Browser());
        stage.open(JOBS);
        panel = belongings.keep(new FaultPanel(stage, "", Duration.ofHours(1), news -> {}));
        stage.awaitCalm(5);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> stage.request("start", "invoices").statusCode() == 200);
        stage.await("the failure", state -> state.contains("exit status 3"));
    }

    @AfterEach
    void no_script_has_failed() {
        assertThat(browser.errors()).isEmpty();
    }

    @AfterAll
    void stop() {
        belongings.close();
    }

    /** Opens the page through the proxy with its prefix. */
    private void open() {
        browser.open(panel.address().resolve("highlander/"));
        browser.awaitText("#site", "Live");
    }

    private static String row(String name) {
        return ".keys tr[data-id^='" + name + "/']";
    }

    private static String button(String label) {
        return "button[aria-label='" + label + "']";
    }

    /** Presses the button of a node, or an item in the menu of a key. */
    private void choose(String label) {
        if (!label.startsWith("Drain") && !label.startsWith("Undrain")) {
            browser.type(button("Actions" + label.substring(label.indexOf(':'))), Keys.ENTER);
        }
        browser.type(button(label), Keys.ENTER);
    }

    private String holderOf(String key) {
        return browser.text(row(key) + " .node");
    }

    private void enterToken(String token) {
        browser.click("dialog[open] input[name=token]");
        browser.press(token, Keys.ENTER);
    }

    @Test
    void a_failed_run_comes_first_and_opens_to_its_output() throws Exception {
        open();
        browser.awaitText(".summary", "1 problem", "invoices: The last run failed: exit status 3.", "run the job now");
        browser.awaitText(row("invoices") + ":first-child .badge.bad", "Failed");
        browser.awaitText(row("invoices"), "At 00:00 on the 1st of January", "@yearly");
        browser.awaitText(".concerns .faint button", "Run now", "Acknowledge");
        browser.screenshot("overview");
        browser.click("button[data-id=urgent]");
        browser.awaitNone(row("relay"));

        browser.click(row("invoices") + " a.outcome");
        browser.awaitText(".runs", "Failed", "exit status 3", "Output needs the password.");
        browser.click(".opened button");
        enterToken("a wrong token");
        browser.awaitText("dialog[open]", "The password is wrong.");
        browser.screenshot("wrong-token");
        enterToken(stage.token());

        assertThat(browser.awaitText("pre", "red")).isEqualTo("red " + MARKUP + " 100% bell\\u0007 \\u202egpj.exe");
        assertThat(browser.count("img")).isZero();
        assertThat(browser.run(
                                "return performance.getEntries().map(each => each.name).filter(name => name.includes('://')).join('\\n')")
                        .lines())
                .isNotEmpty()
                .allMatch(url -> url.startsWith(panel.address() + "highlander/") && !url.contains(stage.token()));
        browser.screenshot("output");
    }

    private void showTwoHundredJobs(String changes) throws IOException {
        browser.run(Files.readString(Path.of("src/test/resources/two-hundred-jobs.js")) + changes);
        browser.awaitText(".summary", "200 jobs");
    }

    @Test
    void problems_come_first_among_200_jobs_until_a_column_is_sorted() throws Exception {
        open();
        showTwoHundredJobs("addConcern('problem', 'failed', 170); addConcern('warning', 'idle', 120)");
        assertThat(browser.text(".name a")).startsWith("job-170 job-120 job-0 job-1 job-2 ");

        browser.click("th [data-id='Next run']");
        assertThat(browser.text("[aria-sort=ascending]")).isEqualTo("Next run");
        assertThat(browser.text(".name a")).startsWith("job-199 job-198 ");
        browser.press(Keys.ENTER);
        assertThat(browser.text(".name a")).as("job-0 has no next run").startsWith("job-1 job-2 ");
        assertThat(browser.text(".chart .label")).startsWith("job-170 job-120 ");

        browser.reload();
        browser.awaitText("[aria-sort=descending]", "Next run");
        browser.click("[aria-sort] button");
        assertThat(browser.count("[aria-sort]")).isZero();
    }

    @Test
    void jobs_of_one_machine_move_only_by_their_shared_key_which_is_not_called_a_singleton() throws Exception {
        open();
        showTwoHundredJobs("keys[0].sameMachine = 'crontab'; keys.push({...keys[0], key: 'crontab', jobs: []})");

        assertThat(browser.text(row("crontab"))).doesNotContain("singleton");
        assertThat(browser.text(".totals")).contains("0 singletons");
        browser.type(button("Actions: job-0"), Keys.ENTER);
        assertThat(browser.awaitText("[role=menu]", "Pause")).doesNotContain("Move");
        browser.type(button("Actions: crontab"), Keys.ENTER);
        browser.awaitText("[role=menu]", "Move");
        browser.screenshot("shared-key");
    }

    @Test
    void a_lost_run_has_the_word_of_the_history_and_that_of_a_dead_node_is_not_running() throws Exception {
        open();
        showTwoHundredJobs("""
                const run = { tick: ago(2), began: ago(2), attempt: 1, node: 'c' };
                keys[0].jobs[0].runs = [{ ...run, outcome: 'lost' }];
                keys[1].jobs[0].runs = [{ ...run, outcome: 'running' }];
                addConcern('note', 'wanted', 1);
                """);

        assertThat(browser.text(".keys a.outcome")).isEqualTo("Unknown Lost");
    }

    @Test
    void an_interruption_within_a_term_is_drawn_and_listed() throws Exception {
        open();
        showTwoHundredJobs(
                "keys[9].interruptions = [{node: 'a', began: ago(5), precision: 'last_seen', ended: ago(3.51)}]");
        assertThat(browser.count(".chart .covering")).isOne();

        browser.run("picture.keys = [picture.keys[9]]; location.hash = 'key=job-9'");

        browser.awaitText(".interruptions", "up to 90 s");
        browser.run("picture.keys[0].interruptions[0].precision = 'at_latest'");
        browser.awaitText(".interruptions", "unknown");
    }

    @Test
    void a_key_that_hung_and_came_back_to_its_node_shows_its_whole_gap() throws Exception {
        open();
        showTwoHundredJobs("""
                Object.assign(keys[1].terms[1], {node: 'a', ended: ago(2), reason: 'no progress', work: {lastSeen: ago(9.5)}});
                keys[1].terms[0].work = {firstSeen: ago(1)};
                """);

        assertThat(browser.text(".moves")).contains("job-1 a a", "to 9 min");
        assertThat(browser.count(".chart .covering")).isOne();
    }

    @Test
    void a_takeover_of_150_keys_looks_calm_and_the_balance_hides_no_crash() throws Exception {
        open();
        showTwoHundredJobs("addConcern('note', 'wanted', 50, 199)");

        assertThat(browser.text("h1.good")).isEqualTo("The headline of the server");
        assertThat(browser.count(":is(.summary, .columns, .chart) :is(.bad, .warn)"))
                .isZero();
        assertThat(browser.text(".moves tbody tr:last-child")).contains("148 more", "crashed");
        assertThat(browser.count(".moves tbody tr")).isEqualTo(4);

        browser.run("picture.keys.forEach(key => Object.assign(key.terms[1], {lost: false, reason: undefined}))"); // no
        // ledger
        assertThat(browser.awaitText(".moves", "not recorded")).contains("148 more");
        browser.run("picture.keys.slice(0, 50).forEach(key => key.terms[1].seen = 'drain')");
        browser.awaitText(".moves", "Its node was drained.");

        assertThat(browser.text(".concerns button")).isEqualTo("147 more");
        browser.click(".concerns button");
        assertThat(browser.focused()).isEqualTo("Selected 150");
    }

    @Test
    void an_open_menu_keeps_its_place_and_its_focus_on_a_phone() throws Exception {
        open();
        showTwoHundredJobs("");
        browser.emulate(360, "light");
        browser.click(button("Actions: job-1"));
        browser.press(Keys.ARROW_UP);

        browser.run("addConcern('problem', 'failed', 1)");
        browser.awaitText(row("job-1"), "Failed");
        assertThat(browser.text(".name a")).startsWith("job-0 job-1 ");
        assertThat(browser.focused()).isEqualTo("Pause: job-1");

        browser.press(Keys.ESCAPE);
        assertThat(browser.text(".name a")).startsWith("job-1 job-0 ");
        assertThat(browser.focused()).isEqualTo("Actions: job-1");

        browser.press(Keys.ENTER, Keys.ARROW_DOWN);
        assertThat(browser.focused()).isEqualTo("Move: job-1");
        browser.click("h2#keys");
        assertThat(browser.count("[role=menu]")).isZero();
    }

    @Test
    void cron_gets_exact_words_or_none() throws Exception {
        List<String> table = Files.readAllLines(Path.of("src/test/resources/cron-in-words.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();

        String answer = browser.run(source("words.js") + source("cron.js") + """
                return arguments[0].map(line => line.split(' | ')[0]).map(cron => `${cron} | ${cronInWords(cron) ?? '-'}`).join('\\n');
                """, table);

        assertThat(answer.lines()).isNotEmpty().containsExactlyElementsOf(table);
    }

    @Test
    void a_pause_and_a_handover_from_one_node_are_two_moves() throws Exception {
        String events = browser.run(source("words.js") + source("moves.js") + """
                const at = seconds => new Date(seconds * SECOND).toISOString();
                const term = (node, began, seen) => ({node, seen, reason: 'stepped down', began: at(began), ended: at(began + 1)});
                const terms = [term('c', 20), term('b', 10, 'node_up'), term('b', 0, 'pause')];
                return eventsOf([{key: 'poller', jobs: [], terms}]).map(event => event.map(move => move.term.seen).join('+')).join(' ');
                """);

        assertThat(events).isEqualTo("node_up pause");
    }

    private static String source(String script) throws Exception {
        return Files.readString(
                Path.of("../../highlander-page/src/main/resources/dev/highlander/page/internal", script));
    }

    /** Each text of a real answer gets markup and an escape sequence, also those that no node could send. */
    @Test
    void all_texts_stay_text() throws Exception {
        open();
        browser.awaitText(".keys", ODD_KEY, ODD_NODE);
        browser.click(".keys tr[data-id^='<img'] .name a");
        browser.awaitText("h1", ODD_KEY);
        browser.awaitText(".facts", ODD_NODE);
        assertThat(browser.count("img, b")).isZero();

        browser.run("""
                const [markup, real] = [arguments[0] + '\\x1b[31m\\u202e', fetch];
                const texts = /^(namespace|source|.*Hint|error|headline|what|remedy|node|name|address|token|schedule|detail|reason|asker|message|\\d+)$/;
                const spoil = (name, value) => typeof value === 'string' && texts.test(name) ? markup + value : value;
                window.fetch = async (...request) => new Response(JSON.stringify(await (await real(...request)).json(), spoil));
                """, MARKUP);
        for (String address : List.of("#", "#key=relay", "#key=invoices")) {
            browser.run("location.hash = arguments[0]", address);
            browser.awaitText(".chart", address.equals("#") ? "invoices" : MARKUP);
            browser.awaitText(".summary", MARKUP + "\\u001b[31m\\u202e");
            assertThat(browser.text("body")).doesNotContain("\u001b", "\u202e");
            assertThat(browser.count("img, b")).isZero();
            assertThat(browser.run("return document.title")).endsWith("Highlander");
        }
    }

    /** Presses a button without the token and then with it. Returns the answer. */
    private String pressTwice(String label) throws Exception {
        open();
        choose(label);
        enterToken("a wrong token");
        browser.awaitText("dialog[open]", "The password is wrong.");
        assertThat(browser.count(".answer")).isZero();
        enterToken(stage.token());
        String answer = browser.awaitText(".answer", label, "Close");
        browser.screenshot(label.replaceAll("\\W+", "-"));
        return answer;
    }

    @Test
    @Order(LAST - 3)
    void each_button_needs_the_token_and_gives_its_true_answer() throws Exception {
        assertThat(pressTwice("Run now: report")).startsWith("Done");
        browser.awaitText(row("report"), "Succeeded");
        assertThat(browser.count(row("report") + " .recent i"))
                .as("the refused request has started no run")
                .isOne();

        assertThat(stage.request("start", "report").statusCode()).isEqualTo(200); // its second run hangs
        browser.awaitText(row("report"), "Running");
        assertThat(pressTwice("Stop run: report")).startsWith("Done");

        assertThat(pressTwice("Pause: poller")).startsWith("Done");
        browser.awaitText(row("poller"), "Paused");
        assertThat(pressTwice("Resume: poller")).startsWith("Done");
        browser.awaitText(row("poller"), "Running");

        String holder = holderOf("poller");
        assertThat(pressTwice("Move: poller")).startsWith("Done");
        browser.type("#filter", "poller");
        browser.awaitText(".moves", "poller " + holder, "An operator moved it.");

        assertThat(pressTwice("Drain: b")).startsWith("Done");
        browser.awaitText(".nodes [data-id=b]", "Drained", "It holds no key.");
        assertThat(pressTwice("Undrain: b")).startsWith("Done");
        browser.awaitText(".nodes [data-id=b]", "Up");

        choose("Run now: report");
        assertThat(stage.request("pause", "report").statusCode()).isEqualTo(200);
        browser.click("dialog[open] .primary");
        browser.awaitText(".answer", "Not done", "paused");
        browser.screenshot("not-done");
        assertThat(stage.request("resume", "report").statusCode()).isEqualTo(200);
    }

    @Test
    void an_agent_serves_the_page_without_buttons_or_output() {
        browser.open(stage.page("b"));

        browser.awaitText("body", "Read-only", "relay", "invoices");
        assertThat(browser.count(".menu, .nodes button")).isZero();
        browser.click(row("invoices") + " a.outcome");
        browser.awaitText(".opened", "Output is switched off.", "--token-file");
    }

    @Test
    void another_site_changes_nothing_and_reads_nothing() throws Exception {
        browser.open(stage.page("b").resolve("health"));

        assertThat(browser.run("""
                const [api, token] = arguments;
                const pause = {method: 'POST', body: '{"action": "pause", "name": "relay"}', headers: {'Highlander-Token': token}};
                const tries = [fetch(api + 'state'), fetch(api + 'request', pause), fetch(api + 'request', {...pause, mode: 'no-cors'})];
                return Promise.all(tries.map(each => each.then(answer => answer.text(), () => ''))).then(texts => texts.join(''));
                """, stage.page() + "api/", stage.token())).isEmpty();

        assertThat(browser.errors()).isNotEmpty().allMatch(error -> error.contains("CORS"));
        assertThat(stage.request("resume", "relay").body()).contains("was not paused");
    }

    @Test
    void the_page_fits_a_phone_and_passes_the_accessibility_check_in_light_and_dark() throws Exception {
        open();
        browser.click(button("Actions: invoices"));
        check("overview");
        browser.press(Keys.ESCAPE);
        browser.click(row("invoices") + " a.outcome");
        browser.click(".opened button");
        check("dialog");
        enterToken(stage.token());
        browser.awaitText("pre", "red");
        check("run");
    }

    /** The accessibility check is slow, so without {@code -Pdrills} it sees only a light phone and a dark desktop. */
    private void check(String view) throws IOException {
        check(view, 1400, "dark", true);
        check(view, 1000, "light", Browser.DRILLS);
        check(view, 360, "light", true);
        check(view, 320, "dark", Browser.DRILLS);
    }

    private void check(String view, int width, String scheme, boolean accessibility) throws IOException {
        String name = view + "-" + width + "-" + scheme;
        browser.emulate(width, scheme);
        browser.screenshot(name);
        assertThat(browser.run("return document.documentElement.scrollWidth <= innerWidth"))
                .as("%s fits", name)
                .isEqualTo("true");
        if (accessibility) {
            assertThat(browser.violations()).as(name).isEmpty();
        }
    }

    @Test
    @Order(LAST - 4)
    void the_keyboard_is_enough_and_an_update_keeps_the_focus() {
        open();
        browser.tabTo("Filter");
        browser.press("invo");
        browser.awaitNone(row("relay"));
        browser.tabTo("Actions: invoices");
        browser.press(Keys.ENTER, Keys.ENTER);
        browser.awaitText("dialog[open]", "Run now");
        browser.press(Keys.ESCAPE);
        assertThat(browser.focused()).isEqualTo("Actions: invoices");

        browser.press(Keys.SPACE, Keys.SPACE, stage.token(), Keys.ENTER);
        browser.awaitText(".answer", "Done");
        await().atMost(Duration.ofMinutes(1)).until(() -> browser.count(".recent i.bad") == 2);
        assertThat(browser.focused()).isEqualTo("Actions: invoices");

        browser.tabTo("invoices");
        browser.press(Keys.ENTER);
        browser.awaitText("h1", "invoices");
        assertThat(browser.focused()).isEqualTo("invoices");
        browser.tabTo("Failed");
        browser.press(Keys.TAB, Keys.ENTER);
        browser.awaitText(".opened", "No output of this run is kept.");
    }

    @Test
    @Order(LAST - 3)
    void after_the_kill_of_a_component_the_page_and_explain_cover_the_gap_in_its_work(@TempDir Path folder)
            throws Exception {
        open();
        browser.type("#filter", "orders");
        ComponentNode first = belongings.keep(ComponentNode.start(stage.server().url(), "first", folder));
        browser.awaitText(row("orders"), "Running");
        try (ComponentNode second = ComponentNode.start(stage.server().url(), "second", folder)) {
            browser.awaitText(row("orders"), "Running", "second");
            stage.await(
                    "the work",
                    Pattern.compile("\"node\":\"first\"[^}]*\"lastSeen\"").asPredicate());

            Instant alive = Instant.now();
            first.process().destroyForcibly().waitFor();
            Instant killed = Instant.now();

            String move = browser.awaitText(".moves", "orders first second", "up to ");
            Instant began = second.beginnings().get(0);
            long gap = Duration.between(killed, began).toMillis();
            assertThat(1000 * numberAfter("up to ", move)).isGreaterThanOrEqualTo(gap);
            assertThat(explainedTakeoverOfComponent())
                    .as("with room for a busy machine")
                    .isBetween(gap / 2, Duration.between(alive, began).toMillis() * 3 / 2);
        }
    }

    private static long explainedTakeoverOfComponent() throws IOException {
        List<String> command = new ArrayList<>(Browser.LAUNCHER);
        command.addAll(List.of(
                "explain",
                "--json",
                "--lease=" + ComponentNode.LEASE.toSeconds() + "s",
                "--outlast=" + ComponentNode.OUTLAST.toSeconds() + "s"));
        byte[] json = new ProcessBuilder(command).start().getInputStream().readAllBytes();
        return numberAfter("component\\W+crashMillis\\W+", new String(json, StandardCharsets.UTF_8));
    }

    private static long numberAfter(String pattern, String text) {
        return Long.parseLong(Pattern.compile(pattern + "(\\d+)")
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    @Test
    @Order(LAST - 2)
    void the_page_says_when_its_server_is_gone_and_recovers() throws Exception {
        open();

        stage.killPage();
        browser.awaitText("body", "No connection.", "Not live", "Status unknown", "relay");
        browser.screenshot("no-connection");
        stage.startPage();

        browser.awaitNone("#alarm p");
    }

    @Test
    @Order(LAST - 1)
    void a_takeover_is_shown_live_with_its_gap_and_its_cause() throws Exception {
        browser.open(panel.address());
        // Otherwise the panel would kill a node by itself.
        browser.run("sessionStorage.setItem('struck', 'yes'); location.reload()");
        browser.awaitText("aside", "watch its keys move");
        browser.enterFrame();
        browser.awaitText(row("relay"), "Running");
        String holder = holderOf("relay");

        browser.leaveFrame();
        browser.click("fieldset:nth-of-type(" + (stage.nodes().indexOf(holder) + 1) + ") [value=FREEZE]");
        browser.enterFrame();

        browser.awaitText(".summary", holder + " is unreachable");
        browser.type("#filter", "relay");
        browser.awaitText(".moves", "relay " + holder, "up to ", "Its node crashed, hung or lost its connection.");
        browser.awaitText(row("relay"), "Running");
        assertThat(holderOf("relay")).isNotEqualTo(holder);
        browser.click("[aria-label=Rows] button:nth-child(2)");
        browser.awaitText(".chart", "No node");
        browser.screenshot("takeover");
    }

    /** Also shows all concerns. */
    private void killAllAgents() {
        stage.nodes().forEach(node -> stage.strike(node, Stage.Mishap.KILL));
        open();
        browser.awaitText(row("invoices"), "Missing");
        browser.awaitText(row("relay"), "Missing");
        browser.run("document.querySelector('.summary .more button')?.click()");
    }

    @Test
    @Order(LAST)
    void without_agents_a_job_is_neither_due_nor_offered_to_run() throws Exception {
        killAllAgents();

        assertThat(browser.text(row("invoices") + " [data-label='Next run']")).isEqualTo("needs a node");
        assertThat(browser.awaitText(".concerns", "The last run failed")).doesNotContain("Run now", "job now");
        screenshots("no-agents");
    }

    @Test
    @Order(LAST)
    void the_headline_counts_the_entries_below_it() {
        killAllAgents();

        String[] counts = browser.run("""
                const problems = document.querySelectorAll('.concerns .badge.bad').length;
                return `${document.querySelector('h1').innerText.match(/(\\d+) problem/)[1]} ${problems}`;
                """).split(" ", -1);

        assertThat(counts[0]).isEqualTo(counts[1]);
    }

    @Test
    @Order(LAST)
    void a_time_in_a_message_is_in_the_zone_of_the_viewer() throws Exception {
        ZoneId zone = ZoneId.of("Asia/Kathmandu");
        browser.emulateZone(zone);
        killAllAgents();
        String state = stage.await("the death", json -> json.contains("died after "));
        Instant death = Instant.parse(state.replaceFirst("(?s).*?died after (\\S+Z).*", "$1"));
        String local = DateTimeFormatter.ISO_LOCAL_TIME.format(death.atZone(zone));

        assertThat(browser.awaitText(".concerns", local + ".")).doesNotContain(death.toString());
    }

    private void screenshots(String name) throws IOException {
        browser.emulate(1280, 800, "light");
        browser.screenshot(name + "-1280");
        browser.emulate(390, 664, "light");
        browser.screenshot(name + "-390");
    }
}
