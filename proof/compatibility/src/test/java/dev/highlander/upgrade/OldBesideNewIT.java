package dev.highlander.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Nodes of the previous release and of this version share their keys, as they do during a rolling upgrade.
 *
 * <p>Each step starts a JVM. So only {@code -Pdrills} tries each kind of request on each lock service.
 */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class OldBesideNewIT {
    /** Each copy holds a lock while it runs, so a second one notices. It reads from this JVM, and ends with it. */
    private static final String JOB = "exec 9>>\"$0\"; flock --timeout \"$1\" 9 || { echo '" + Story.TWO_COPIES
            + "'; exit 99; }; echo \"runs with token $HIGHLANDER_TOKEN\"; exec cat";

    private static final String TOKEN = "runs with token ";
    private static final String PAUSED = "the key job is paused";
    private static final String DRAINED = "the node \\S+ is drained";
    private static final String TICK = "report: tick ";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final boolean LONG = "long".equals(System.getProperty("highlander.drills"));

    private static Version old;
    private static Version present;

    private final Story story = new Story();
    private final List<Running> started = new ArrayList<>();

    @TempDir
    private Path directory;

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void build(@TempDir Path archives) throws Exception {
        List<Version> versions = List.of(Version.previous(), Version.present());
        List<Version> archived = ClassArchives.create(versions, archives, database());
        old = archived.get(0);
        present = archived.get(1);
    }

    @AfterEach
    void killAll() throws Exception {
        for (Running one : started) {
            one.killAll();
        }
    }

    @Test
    @Tag("drills")
    void nodes_share_keys_on_postgres() throws Exception {
        takeTurns(LockService.postgres(database()), old);
    }

    @Test
    void nodes_share_keys_on_postgres_with_a_ledger_that_the_release_made() throws Exception {
        shareLedger(old);
    }

    @Test
    @Tag("drills")
    void nodes_share_keys_on_postgres_with_a_ledger_that_this_version_made() throws Exception {
        shareLedger(present);
    }

    @Test
    void nodes_share_keys_in_a_peer_cluster() throws Exception {
        takeTurns(LockService.cluster("upgrade-" + UUID.randomUUID()), old);
    }

    @Test
    void nodes_share_keys_in_lock_files() throws Exception {
        takeTurns(LockService.files(directory.resolve("locks")), old);
    }

    /**
     * If a challenge arrives while the released guard ends, the connection is reset, and that proves nothing. With this lease
     * the challenges are 8 s apart, so the kill comes between two of them.
     */
    @Test
    void nodes_certify_each_others_death() throws Exception {
        LockService service = LockService.postgresWithLease(database(), "40s", "--listen", "ADDRESS", "-v");
        Running holder = node(service, "job", old);
        holder.await(TOKEN);
        for (int i = 0; i < 2; i++) {
            Running standby = node(service, "job", other(holder.version()), holder);
            awaitStandby(standby, holder);
            standby.await("has confirmed that it is alive");

            holder.kill();

            standby.await("is dead, because its port now refuses");
            standby.await(TOKEN);
            holder = standby;
        }
    }

    @Test
    void nodes_of_the_release_cooperate_on_tables_that_they_made() throws Exception {
        cooperate(LockService.tables(jdbcDatabase()), old, present, present);
    }

    @Test
    @Tag("drills")
    void nodes_of_the_release_cooperate_on_tables_that_this_version_made() throws Exception {
        shareNotes(LockService.tables(jdbcDatabase()), present, old, present);
    }

    @Test
    @Tag("drills")
    void nodes_of_the_release_cooperate_on_postgres() throws Exception {
        shareTexts(LockService.postgres(database()), present, old);
    }

    @Test
    void nodes_of_the_release_cooperate_on_postgres_with_a_ledger() throws Exception {
        shareNotes(LockService.postgres(database(), "--ledger"), old, present, present);
    }

    @Test
    void nodes_of_the_release_cooperate_in_a_peer_cluster() throws Exception {
        shareTexts(LockService.cluster("upgrade-" + UUID.randomUUID()), old, present);
    }

    @Test
    @Tag("drills")
    void nodes_of_the_release_cooperate_in_lock_files() throws Exception {
        shareNotes(LockService.files(directory.resolve("locks")), present, old, old);
    }

    @Test
    void nodes_of_the_release_cooperate_on_redis() throws Exception {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        try (RedisServer server = RedisServer.start()) {
            cooperate(LockService.store(server.url()), old, present, old);
        }
    }

    @Test
    void an_agent_of_the_release_hands_a_job_to_this_version_on_postgres() throws Exception {
        shareJob(LockService.postgres(database()), old, present);
    }

    @Test
    void an_agent_of_this_version_hands_a_job_to_the_release_on_redis() throws Exception {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        try (RedisServer server = RedisServer.start()) {
            shareJob(LockService.store(server.url()), present, old);
        }
    }

    /** The second version reads the first one's output and job file, continues its history, and repeats none of its ticks. */
    private void shareJob(LockService service, Version first, Version second) throws Exception {
        Path file = Files.writeString(directory.resolve("jobs.yaml"), """
                jobs:
                  report:
                    shell: echo "tick $HIGHLANDER_TICK"
                    schedule: "* * * * *"
                    catch-up: 1h
                    user: %s
                """.formatted(System.getProperty("user.name")));
        Running one = agent(service, first, file);
        one.await(TICK);
        askUntil(logs -> !logs.said("tick ").isEmpty(), service, second, List.of(), "logs", "report");
        Running two = agent(service, second, file);
        Running status = askUntil(
                each -> json(each).at("/files/agents").size() == 2, service, second, List.of(), "status", "--json");
        assertThat(json(status).at("/files/jobs/0/versions").size())
                .as("%s", story)
                .isOne();

        one.terminate();

        two.await(TICK);
        two.terminate();
        assertThat(two.said(TICK)).as("%s", story).isNotEmpty().doesNotContainAnyElementsOf(one.said(TICK));
        JsonNode history = json(ask(service, first, List.of(), "history", "--json"));
        assertThat(history.at("/jobs/0/runs").findValuesAsString("node"))
                .as("%s", story)
                .contains(one.name(), two.name());
    }

    private Running agent(LockService service, Version version, Path file) throws IOException {
        String name = version.name();
        List<String> words =
                new ArrayList<>(List.of("agent", file.toString(), "--node", name, "--connect-timeout", "0"));
        words.addAll(List.of("--output-directory", directory.resolve(name).toString()));
        words.addAll(service.options());
        words.addAll(service.nodeOptions());
        return start(new Running(version, name, "", story, words));
    }

    /** Leaves out the command's log, whose lines are not indented. */
    private static JsonNode json(Running command) {
        return new ObjectMapper().readTree("{" + String.join("", command.said("  ")) + "}");
    }

    @Test
    void applications_of_the_release_and_this_version_repeat_no_tick_of_each_other() throws Exception {
        String url = jdbcDatabase();
        Running first = application(old, url);
        Running next = application(present, url);

        for (Running holder : List.of(first, next, first, next, first)) {
            holder.await(TakingTurns.RUNS, holder.said(TakingTurns.RUNS).size() + 1);
        }

        assertThat(Stream.of(first, next).flatMap(each -> each.said(TakingTurns.RUNS).stream()))
                .as("%s", story)
                .doesNotHaveDuplicates();
    }

    @Test
    void commands_with_a_ledger_skip_after_each_others_success() throws Exception {
        LockService service = LockService.postgres(database());
        for (Version first : List.of(old, present)) {
            assertThat(runOncePerDay(service, first, first.name()))
                    .as("%s", story)
                    .hasSize(1);

            assertThat(runOncePerDay(service, first.equals(old) ? present : old, first.name()))
                    .as("%s", story)
                    .isEmpty();
        }
    }

    /** Returns a line for each run of the command. */
    private List<String> runOncePerDay(LockService service, Version version, String key) throws Exception {
        Running run = ask(
                service,
                version,
                List.of(),
                "run",
                "--key",
                key,
                "--ledger",
                "--lease",
                LockService.LEASE,
                "--once-per",
                "24h",
                "--connect-timeout",
                "0",
                "--",
                "echo",
                "it ran");
        return run.said("it ran");
    }

    private Running application(Version version, String url) throws IOException {
        List<String> settings = List.of(
                "--highlander.postgres.url=" + url,
                "--highlander.postgres.ledger=true",
                "--highlander.lease=" + LockService.LEASE,
                "--highlander.node=" + version.name());
        return start(new Running(version, version.name(), "", story, version.application(TakingTurns.class, settings)));
    }

    /** For lock services whose notes a {@code Promised…} test records. */
    private void cooperate(LockService service, Version first, Version second, Version ender) throws Exception {
        if (LONG) {
            shareNotes(service, first, second, ender);
        } else {
            moveAndKill(service, first, second);
        }
    }

    /** The key moves to a node of the second version on request, and returns when that node is killed. Returns the holder. */
    private Running moveAndKill(LockService service, Version first, Version second) throws Exception {
        Running one = node(service, "job", first);
        long firstToken = token(one);
        Running two = node(service, "job", second, one);
        awaitStandby(two, one);
        ask(service, second, List.of(one), "where", "job").await(one.name());

        ask(service, first, List.of(two), "move", "job", "--to", two.name());

        long secondToken = token(two);
        Running three = node(service, "job", first, two);
        awaitStandby(three, two);
        one.terminate();

        two.kill();

        assertThat(List.of(firstToken, secondToken, token(three))).isSorted().doesNotHaveDuplicates();
        return three;
    }

    /**
     * After {@link #moveAndKill}, each version stores a request. Nodes of the other version obey it, whether they run or start
     * later, until {@code ender} ends it.
     */
    private void shareNotes(LockService service, Version first, Version second, Version ender) throws Exception {
        Running drained = moveAndKill(service, first, second);
        ask(service, second, List.of(), "drain", drained.name());
        drained.await(DRAINED);
        ask(service, first, List.of(), "pause", "job");
        Running holder = node(service, "job", second);
        holder.await(PAUSED);

        ask(service, ender, List.of(), "resume", "job");

        assertThat(token(holder)).isGreaterThan(token(drained));
        drained.terminate();
        Running restarted = node(service, "job", first, drained.name());
        restarted.await(DRAINED);

        ask(service, ender, List.of(), "undrain", drained.name());

        awaitStandby(restarted, holder);
    }

    /** After {@link #moveAndKill}, nodes of both versions obey requests that are not stored, and their ends. */
    private void shareTexts(LockService service, Version first, Version second) throws Exception {
        Running one = moveAndKill(service, first, second);
        Running two = node(service, "job", second, one);
        awaitStandby(two, one);
        List<Running> both = List.of(one, two);

        ask(service, second, both, "drain", one.name());

        one.await(DRAINED);
        two.await(TOKEN);

        ask(service, first, both, "pause", "job");

        two.await(PAUSED);

        ask(service, second, both, "undrain", one.name());
        two.terminate();
        ask(service, second, List.of(one), "resume", "job");

        one.await(TOKEN, 2);
    }

    private static String jdbcDatabase() {
        PostgresServer server = PostgresServer.shared(18);
        return server.url(server.newDatabase());
    }

    private static String database() {
        PostgresServer server = PostgresServer.shared(18);
        return server.libpqUrl(server.newDatabase());
    }

    private void shareLedger(Version first) throws Exception {
        LockService service = LockService.postgres(database(), "--ledger");
        List<String> holders = takeTurns(service, first);
        for (Version version : List.of(old, present)) {
            Running history = ask(service, version, List.of(), "history", "--json");
            for (String holder : holders) {
                history.await("\"node\" : \"" + holder + "\"");
            }
        }
    }

    /**
     * The versions hand the key to and fro, by an orderly stop and by a kill. With {@code -Pdrills}, each version ends in both ways.
     * Returns who held the key.
     */
    private List<String> takeTurns(LockService service, Version first) throws Exception {
        Running holder = node(service, "job", first);
        List<String> holders = new ArrayList<>(List.of(holder.name()));
        List<Long> tokens = new ArrayList<>(List.of(token(holder)));
        int turns = LONG ? 4 : 2;
        for (int turn = 0; turn < turns; turn++) {
            Running standby = node(service, "job", other(holder.version()), holder);
            awaitStandby(standby, holder);
            if (turn == 0 || LONG) {
                outwait(service, standby, holder);
            }
            if (turn == 1 || LONG) {
                assertStatus(service, holder, standby);
            }
            if (turn < turns / 2) {
                holder.terminate();
            } else {
                holder.kill();
            }
            holder = standby;
            holders.add(holder.name());
            tokens.add(token(holder));
        }
        assertThat(tokens).as("tokens of " + holders).isSorted().doesNotHaveDuplicates();
        return holders;
    }

    private void awaitStandby(Running standby, Running holder) throws Exception {
        String line = standby.await("standing by: " + holder.name() + " holds the key|" + TOKEN);
        if (line.startsWith(TOKEN)) {
            throw new AssertionError(
                    standby.name() + " runs the job although " + holder.name() + " holds the key." + story);
        }
    }

    /** A free key that is claimed later is granted by now, so the standby would run if the holder did not keep it out. */
    private void outwait(LockService service, Running standby, Running holder) throws Exception {
        Running other = node(service, "key of " + standby.name(), standby.version(), holder, standby);
        other.await(TOKEN);
        other.terminate();
    }

    /** The command of the standby's version sees the holder of the other version. With {@code -Pdrills}, both versions look. */
    private void assertStatus(LockService service, Running holder, Running standby) throws Exception {
        for (Version version : LONG ? List.of(old, present) : List.of(standby.version())) {
            Running status = command(service, version, List.of(holder, standby), "status", "--watch");
            status.await(" on " + holder.name() + (service.listsStandbys() ? ".* waiting: " + standby.name() : "\\b"));
            status.kill();
        }
    }

    private static Version other(Version version) {
        return version.equals(old) ? present : old;
    }

    private static long token(Running node) throws InterruptedException {
        String line = node.await(TOKEN);
        return Long.parseLong(line.substring(TOKEN.length()));
    }

    private Running node(LockService service, String key, Version version, Running... peers) throws IOException {
        return node(service, key, version, version.name() + "-" + started.size(), peers);
    }

    private Running node(LockService service, String key, Version version, String name, Running... peers)
            throws IOException {
        String address = "127.0.0.1:" + Ports.take();
        List<String> words = new ArrayList<>(List.of("run", "--key", key, "--node", name, "--connect-timeout", "0"));
        words.addAll(service.optionsFor(
                Stream.concat(Stream.of(address), Stream.of(peers).map(Running::address))
                        .toList()));
        words.addAll(service.nodeOptionsFor(address));
        words.addAll(List.of("--", "sh", "-c", JOB, directory.resolve(key).toString(), "" + service.overlap()));
        return start(new Running(version, name, address, story, words));
    }

    /** Runs a command until it succeeds. */
    private Running ask(LockService service, Version version, List<Running> peers, String command, String... more)
            throws IOException, InterruptedException {
        return askUntil(asked -> true, service, version, peers, command, more);
    }

    /**
     * Runs a command until it succeeds with the wanted answer. Released commands give nodes as little as a second to answer, and no
     * option changes that. So a node that pauses is asked again, while one that can't understand the command fails the test.
     */
    private Running askUntil(
            Predicate<Running> wanted,
            LockService service,
            Version version,
            List<Running> peers,
            String command,
            String... more)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Running asked = command(service, version, peers, command, more);
            int status = asked.awaitStatus();
            if (status == ExitStatus.OK && wanted.test(asked)) {
                return asked;
            }
            boolean mayChange = List.of(ExitStatus.OK, ExitStatus.NOT_HELD, ExitStatus.UNAVAILABLE)
                    .contains(status);
            if (!mayChange || System.nanoTime() - deadline > 0) {
                throw new AssertionError(
                        asked.name() + " ended with status " + status + ", without the wanted answer." + story);
            }
        }
    }

    /** Starts a command that looks at the nodes and is none of them. */
    private Running command(LockService service, Version version, List<Running> peers, String command, String... more)
            throws IOException {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(service.optionsFor(peers.stream().map(Running::address).toList()));
        words.addAll(List.of(more));
        return start(new Running(version, version.name() + "-" + command + "-" + started.size(), "", story, words));
    }

    private Running start(Running running) {
        started.add(running);
        return running;
    }
}
