package dev.highlander.stacks;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.embedded.AlertTimeline;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Scrape;
import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.Stall;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.job.RunRecord;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.spring.HighlanderEndpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;

/**
 * Leads a namespace on Postgres through several situations. In each, {@code status --check} and the three pages must say the same, and
 * only the fitting alerts may fire. One test has them all, because the processes are expensive.
 */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
class OneTruthIT {
    private static final String JAR = "../../../highlander-cli/target/highlander.jar";
    private static final String RELAY = "relay: {command: sleep 3600, restart: always}";

    private final String agentAddress = "127.0.0.1:" + Ports.take();
    private final List<String> pages = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private final AlertTimeline alerts = new AlertTimeline();
    private String url;
    private Highlander operator;
    private Process agent;

    @TempDir
    private Path directory;

    @AfterEach
    void endProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroy();
            process.waitFor();
        }
    }

    @Test
    void status_pages_and_alerts_agree() throws Exception {
        assumeTrue(
                AlertTimeline.hasPromtool(), "There is no promtool on the PATH (Debian's package prometheus has it).");
        PostgresServer postgres = PostgresServer.shared(18);
        url = postgres.libpqUrl(postgres.newDatabase());
        String page = "127.0.0.1:" + Ports.take();
        int port = Ports.take();
        pages.addAll(List.of(page, agentAddress, "127.0.0.1:" + port + "/actuator/highlander/page"));
        agent = startAgent("web-1", agentAddress, RELAY);
        start("page", "page", "--http", page);
        try (var spring = new SpringApplicationBuilder(JerseyTest.Application.class)
                        .properties("server.address=127.0.0.1", "server.port=" + port, "server.shutdown=immediate")
                        .properties("highlander.url=" + url, "highlander.postgres.ledger=true", "highlander.node=shop")
                        .properties("management.endpoints.web.exposure.include=highlander")
                        .run();
                Singleton prices =
                        spring.getBean(Highlander.class).run("prices", term -> Thread.sleep(Long.MAX_VALUE))) {
            operator = spring.getBean(Highlander.class);
            soon().until(prices::isRunning);
            alerts.then(ofMinutes(5), running(1));

            aJobHasNotSucceededForHours();
            itsFailureIsAcknowledged(spring.getBean(HighlanderEndpoint.class));
            allNodesAreDrained();
            aKeyIsPausedAndAJobWasRemoved();
            theOnlyNodeOfAKeyDies();
            theOnlyNodeOfAJobStops();
            aDaemonCrashesInALoop();
        }
        alerts.verify(directory);
    }

    /** A stored record stands in for the hours. */
    private void aJobHasNotSucceededForHours() throws Exception {
        long tick = System.currentTimeMillis() - Duration.ofHours(5).toMillis();
        RunRecord run = Entries.begun(tick, 1, false, "web-1", 1, tick, "");
        JobRecord record =
                JobRecord.blank(Key.of("backup"), "backup").with(Entries.ended(run, RunRecord.Outcome.LOST, tick, ""));
        String text = new SharedRecord(record.id(), new Stamp(1, 1, "test"), record.content()).text();
        assertThat(operator.locks().jobRecords().replace(record.id(), "", text)).isTrue();
        reload(RELAY, "backup: {shell: 'true', schedule: '0 0 29 2 *'}");

        Scrape stalled = scrape(agentAddress, it -> copies(it) == 2 && it.sum("highlander_job_stalled") == 1);
        allSay("problem", "backup", Stall.NOT_SUCCEEDED.sentence);
        alerts.then(ofMinutes(5), stalled).fires("HighlanderJobNotSucceeded");
    }

    private void itsFailureIsAcknowledged(HighlanderEndpoint actuator) throws Exception {
        assertThat(actuator.request("acknowledge", "backup", null, null, "backup")
                        .outcome())
                .isEqualTo("DONE");

        allSay("note", "backup", "acknowledged");
        alerts.then(ofMinutes(5), scrape(agentAddress, it -> copies(it) == 2 && it.sum("highlander_job_stalled") == 0));
        reload(RELAY);
        alerts.then(ofMinutes(5), running(1));
    }

    private void allNodesAreDrained() throws Exception {
        operator.request(Request.drain("web-1").force());

        Scrape drained = running(0);
        allSay("problem", "relay", "drain");
        alerts.then(ofMinutes(5), drained).fires("HighlanderNobodyRuns");
    }

    private void aKeyIsPausedAndAJobWasRemoved() throws Exception {
        operator.request(Request.pause("relay").force());

        Scrape paused = scrape(agentAddress, it -> it.sum("highlander_paused") == 1);
        allSay("note", "relay", "paused");
        alerts.then(ofMinutes(70), paused);
        operator.request(Request.undrain("web-1").force());
        operator.request(Request.resume("relay").force());
    }

    private void theOnlyNodeOfAKeyDies() throws Exception {
        String address = "127.0.0.1:" + Ports.take();
        Process other = startAgent("web-2", address, "mailer: {command: sleep 3600, restart: always}");
        alerts.then(ofMinutes(5), running(1), scrape(address, it -> copies(it) == 1));
        other.destroyForcibly().waitFor();

        allSay("problem", "mailer", "web-2");
        alerts.then(ofMinutes(5), running(1), Scrape.down(address)).fires("HighlanderNobodyReports");
        soon().until(() -> operator.request(Request.forget("mailer")).succeeded());
        alerts.then(ofMinutes(5), running(1));
    }

    /** An earlier tick in the record stands in for the wait. */
    private void theOnlyNodeOfAJobStops() throws Exception {
        String address = "127.0.0.1:" + Ports.take();
        Process other = startAgent("web-3", address, "orders: {shell: 'true', schedule: '0 0 29 2 *'}");
        String id = JobRecord.idOf(Key.of("orders"), "orders");
        JobRecords store = operator.locks().jobRecords();
        soon().until(() -> store.readAll().containsKey(id));
        alerts.then(ofMinutes(5), running(1), scrape(address, it -> copies(it) == 1));
        other.destroy();
        other.waitFor();
        String text = store.readAll().get(id);
        JobRecord overdue = JobRecord.parse(text)
                .orElseThrow()
                .withDue(System.currentTimeMillis() - ofMinutes(5).toMillis());
        assertThat(store.replace(id, text, new SharedRecord(id, new Stamp(1, 1, "test"), overdue.content()).text()))
                .isTrue();

        allSay("problem", "orders", "overdue");
        alerts.then(ofMinutes(5), running(1), Scrape.down(address)).fires("HighlanderNobodyReports");
        soon().until(() -> operator.request(Request.forget("orders")).succeeded());
        alerts.then(ofMinutes(5), running(1));
    }

    private void aDaemonCrashesInALoop() throws Exception {
        reload(RELAY, "broken: {shell: 'exit 3', restart: always, backoff: 100ms..1m}");

        Scrape looping = scrape(
                agentAddress,
                it -> copies(it) == 1 && it.sum("highlander_transitions_total", "reason=failed|crash_loop") >= 4);
        allSay("problem", "broken", "status 3");
        assertThat(get(agentAddress + "/health")).contains("\"healthy\":true", "broken: ");
        alerts.then(ofMinutes(5), looping).fires("HighlanderCrashLoop", "HighlanderNobodyRuns");
        reload(RELAY);
        Predicate<Scrape> isRemoved = it -> it.sum("highlander_transitions_total", "key=broken") == 0;
        Scrape over = scrape(agentAddress, isRemoved.and(it -> copies(it) == 1 && it.sum("highlander_state") == 1));
        alerts.then(ofMinutes(16), over);
    }

    /** Waits until all views have the same headline and concerns, and no key but {@code key} has a problem. */
    private void allSay(String level, String key, String words) {
        boolean isWell = level.equals("note");
        // An open page remembers keys that have left, so notes on other keys may differ.
        Predicate<String> counts = line -> !line.startsWith("note: ") || line.contains(key);
        soon().untilAsserted(() -> {
            List<List<String>> views = new ArrayList<>();
            for (String page : pages) {
                JsonNode state = new ObjectMapper().readTree(get(page + "/api/state"));
                views.add(linesOf(state).stream().filter(counts).toList());
            }
            List<String> lines = views.get(0);
            assertThat(views).containsOnly(lines);
            assertThat(lines)
                    .anySatisfy(line ->
                            assertThat(line).startsWith(level + ": " + key).containsIgnoringCase(words));
            assertThat(lines).noneMatch(line -> line.startsWith("problem: ") && !line.contains(key));

            int status = start("status", "status", "--check").waitFor();
            assertThat(Files.readAllLines(directory.resolve("status.out")))
                    .filteredOn(counts)
                    .isEqualTo(lines);
            assertThat(status).as("%s", lines).isEqualTo(isWell ? 0 : 1);
        });
    }

    /** Writes the state of a page as {@code status --check} would. */
    private static List<String> linesOf(JsonNode state) {
        List<String> lines = new ArrayList<>(List.of(state.path("headline").asText() + "."));
        for (JsonNode concern : state.path("concerns")) {
            List<String> keys = new ArrayList<>();
            concern.get("keys").forEach(key -> keys.add(key.asText()));
            lines.add(concern.get("level").asText() + ": " + (keys.isEmpty() ? "" : String.join(", ", keys) + ": ")
                    + concern.get("what").asText() + " " + concern.get("remedy").asText());
        }
        return lines;
    }

    private Scrape running(int copies) {
        return scrape(agentAddress, it -> copies(it) == copies && it.sum("highlander_state") == 1);
    }

    private static double copies(Scrape scrape) {
        return scrape.sum("highlander_state", "state=running");
    }

    private static Scrape scrape(String address, Predicate<Scrape> wanted) {
        Predicate<Scrape> connected = it -> it.sum("highlander_ready") == 1 && it.sum("highlander_problem") == 0;
        return Scrape.withoutLease(
                soon().until(() -> Scrape.of(address, get(address + "/metrics")), wanted.and(connected)))[0];
    }

    private static ConditionFactory soon() {
        return Awaitility.await()
                .atMost(ofMinutes(6))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class);
    }

    private static String get(String address) throws IOException {
        try (InputStream answer = URI.create("http://" + address).toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Process startAgent(String node, String address, String job) throws IOException {
        String output = "--output-directory=" + directory.resolve(node);
        return start(node, "agent", "--ledger", "--node=" + node, "--http=" + address, output, write(node, job));
    }

    private void reload(String... jobs) throws Exception {
        write("web-1", jobs);
        assertThat(new ProcessBuilder("env", "LC_ALL=C", "kill", "-HUP", Long.toString(agent.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    private String write(String node, String... jobs) throws IOException {
        String text =
                "defaults: {user: " + System.getProperty("user.name") + "}\njobs:\n  " + String.join("\n  ", jobs);
        Path file = Files.writeString(directory.resolve(node + ".yaml"), text + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
                .toString();
    }

    private Process start(String name, String... arguments) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> words = new ArrayList<>(List.of("env", "--default-signal=HUP")); // the build may run under nohup
        words.addAll(List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-jar", JAR));
        words.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(words)
                .redirectOutput(directory.resolve(name + ".out").toFile())
                .redirectError(Path.of("target", name + ".log").toFile());
        builder.environment().keySet().removeIf(variable -> variable.startsWith("HIGHLANDER_"));
        builder.environment().put("HIGHLANDER_LOCKS", url);
        Process process = builder.start();
        processes.add(process);
        return process;
    }
}
