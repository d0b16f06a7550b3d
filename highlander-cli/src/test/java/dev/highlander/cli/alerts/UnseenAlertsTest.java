package dev.highlander.cli.alerts;

import static dev.highlander.cli.alerts.ScrapedNode.KEY;
import static dev.highlander.embedded.Scrape.withoutLease;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.cluster.ClusterLocks;
import dev.highlander.cluster.Detection;
import dev.highlander.embedded.AlertTimeline;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Scrape;
import dev.highlander.internal.job.record.ListedRecords;
import dev.highlander.internal.request.Trouble;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.jgroups.protocols.TCPPING;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the alerts with real scrapes, because invented samples may differ from the metrics of a node.
 *
 * <p>Each test brings real nodes into a situation, and puts their scrapes on a {@link AlertTimeline}. Only the named alerts may fire.
 */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
class UnseenAlertsTest {
    private static final String ENDS = "reason=completed|failed|start_failed|crash_loop";

    private final AlertTimeline timeline = new AlertTimeline();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    private Path directory;

    enum FrontEnd {
        JAVA,
        COMMAND
    }

    /** For slow scenarios. The command has the same metrics as a Java node, and the other tests show that it serves them. */
    static List<FrontEnd> commandOnlyInDrills() {
        return "long".equals(System.getProperty("highlander.drills"))
                ? List.of(FrontEnd.values())
                : List.of(FrontEnd.JAVA);
    }

    @BeforeAll
    static void needPromtool() throws InterruptedException {
        assumeTrue(
                AlertTimeline.hasPromtool(), "There is no promtool on the PATH (Debian's package prometheus has it).");
    }

    @AfterEach
    void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @ParameterizedTest
    @MethodSource("commandOnlyInDrills")
    void a_healthy_pair_and_its_handover_are_quiet_until_the_last_node_is_gone(FrontEnd front) throws Exception {
        ScrapedNode a = start(front, "a", files());
        Scrape holder = a.await("running");
        ScrapedNode b = start(front, "b", files());
        Scrape standby = b.await("standby");
        timeline.then(ofHours(1), holder, standby);

        a.stop();
        timeline.then(ofSeconds(30), standby);
        Scrape successor = b.await("running");
        timeline.then(ofMinutes(10), Scrape.down("a"), successor);

        timeline.then(ofMinutes(2), Scrape.down("b"));
        timeline.then(ofMinutes(70), Scrape.down("b")).fires("HighlanderNobodyReports");
        timeline.then(ofMinutes(1), Scrape.down("b")).fires("HighlanderNobodyReports");
        timeline.then(ofMinutes(10)).fires("HighlanderKeyGone");
        timeline.then(ofMinutes(10), successor);
        timeline.verify(directory);
    }

    @ParameterizedTest
    @MethodSource("commandOnlyInDrills")
    void a_pause_and_a_drain_are_quiet_for_a_day_unless_all_nodes_are_drained(FrontEnd front) throws Exception {
        Highlander operator = Highlander.connect(files());
        opened.push(operator);
        ScrapedNode a = start(front, "a", files());
        a.await("running");
        ScrapedNode b = start(front, "b", files());
        b.await("standby");

        operator.request(Request.pause(KEY).force());
        Scrape[] paused = {awaitIdle(a, "highlander_paused"), awaitIdle(b, "highlander_paused")};
        timeline.then(ofHours(12), paused);
        timeline.then(ofMinutes(5), paused[0]); // a failed scrape
        timeline.then(ofHours(11), paused);
        timeline.then(ofHours(2), paused).fires("HighlanderLongPauseOrDrain");

        operator.request(Request.drain("a").force());
        operator.request(Request.resume(KEY).force());
        Scrape[] drained = {awaitIdle(a, "highlander_drained"), b.await("running")};
        timeline.then(ofHours(23), drained);
        timeline.then(ofHours(2), drained).fires("HighlanderLongPauseOrDrain");

        operator.request(Request.undrain("a").force());
        Scrape[] healthy = {a.await(scrape -> scrape.sum("highlander_drained") == 0), drained[1]};
        timeline.then(ofMinutes(20), healthy);

        operator.request(Request.drain("b").force());
        operator.request(Request.drain("a").force());
        timeline.then(ofMinutes(10), awaitIdle(a, "highlander_drained"), awaitIdle(b, "highlander_drained"))
                .fires("HighlanderNobodyRuns");

        operator.request(Request.pause(KEY).force());
        timeline.then(ofMinutes(10), awaitIdle(a, "highlander_paused"), awaitIdle(b, "highlander_paused"));
        timeline.then(ofHours(1), Scrape.down("a"), Scrape.down("b")); // a planned stop of all nodes
        timeline.verify(directory);
    }

    private static Scrape awaitIdle(ScrapedNode node, String standstill) {
        return node.await(scrape -> scrape.isIn("standby") && scrape.sum(standstill) == 1);
    }

    @ParameterizedTest
    @MethodSource("commandOnlyInDrills")
    void a_split_cluster_runs_two_copies_and_its_heal_is_a_conflict(FrontEnd front) throws Exception {
        Scrape[] split;
        Scrape[] healed;
        do { // On a busy machine, a copy may lose its key before the heal.
            closeAll();
            String cluster = UUID.randomUUID().toString();
            TCPPING search = new TCPPING().setPortRange(0); // finds nobody until it gets an address
            ScrapedNode a = startMember(cluster, search);
            a.await("running");
            int port = Ports.take();
            String url =
                    "cluster://" + cluster + "?detection=quick&bind=127.0.0.1:" + port + "&peers=127.0.0.1:" + port;
            ScrapedNode b = start(front, "b", LockSettings.of(url));
            split = withoutLease(b.await("running"), a.await("running"));

            search.setInitialHosts(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
            b.await(scrape -> scrape.isIn("standby") || a.scrape().isIn("standby"));
            healed = withoutLease(b.await("standby|running"), a.await("standby|running"));
        } while (healed[0].sum("highlander_conflicts_total") == 0
                || !healed[0].isIn("standby")
                || !healed[1].isIn("running"));

        timeline.then(ofMinutes(2), split);
        timeline.then(ofMinutes(10), split).fires("HighlanderTwoRun");
        timeline.then(ofMinutes(16), healed).fires("HighlanderNodeProblem CONFLICT");
        timeline.then(ofMinutes(10), healed);
        timeline.verify(directory);

        AlertTimeline scrapedLate = new AlertTimeline();
        scrapedLate.then(ofMinutes(16), healed).fires("HighlanderNodeProblem CONFLICT");
        scrapedLate.then(ofMinutes(10), healed);
        scrapedLate.verify(directory);
    }

    private ScrapedNode startMember(String cluster, TCPPING search) throws InterruptedException {
        Locks locks = ClusterLocks.builder()
                .node(Node.named("a"))
                .detection(Detection.QUICK)
                .bind("127.0.0.1:" + Ports.take())
                .discovery(() -> search)
                .join(cluster);
        opened.push(locks);
        return discardLater(new JavaNode(Highlander.with(locks), false, Highlander::start));
    }

    @ParameterizedTest
    @MethodSource("commandOnlyInDrills")
    void a_child_that_outlasts_its_kill_by_half_a_minute_is_stuck(FrontEnd front) throws Exception {
        ScrapedNode a = start(front, "a", files(), true);
        Scrape running = a.await("running");
        a.stop();
        Scrape stuck = a.await("stuck");

        timeline.then(ofMinutes(10), running);
        timeline.then(ofSeconds(30), stuck);
        timeline.then(ofSeconds(90), stuck).fires("HighlanderStuck");
        timeline.then(ofMinutes(10), stuck).fires("HighlanderStuck", "HighlanderNobodyRuns");
        timeline.then(ofMinutes(1), running);
        timeline.verify(directory);
    }

    @Test
    void a_child_that_keeps_failing_in_a_tree_is_a_crash_loop() throws Exception {
        ScrapedNode a = startJava((highlander, child) -> highlander.start(
                ChildSpec.tree(child.id(), Supervisor.oneForOne(child).maxRestarts(9, ofMinutes(1)))));
        Scrape running = a.await("running");
        timeline.then(ofMinutes(5), running);

        a.endChild(1);
        a.endChild(1);
        timeline.then(
                        ofMinutes(1),
                        a.await(scrape -> scrape.sum("highlander_trouble", "code=CHILD_KEEPS_FAILING") == 1))
                .fires("HighlanderCrashLoop CHILD_KEEPS_FAILING");
        timeline.then(ofMinutes(1), running);
        timeline.verify(directory);
    }

    @Test
    void work_that_has_stopped_under_its_key_wakes_somebody_unless_that_may_be_intended() throws Exception {
        JavaNode a = (JavaNode) startJava(Highlander::start);
        Scrape running = a.await("running");
        timeline.then(ofMinutes(5), running);

        a.reportStopOfWork(Trouble.STOPPED);
        timeline.then(ofMinutes(5), a.scrape());
        a.reportStopOfWork(new Trouble(Trouble.Kind.STOPPED_BY_ERROR, "it has stopped."));
        timeline.then(ofMinutes(2), a.scrape()).fires("HighlanderWorkStopped STOPPED_BY_ERROR");
        timeline.then(ofMinutes(1), running);
        a.reportStopOfWork(new Trouble(Trouble.Kind.WORK_FAILED, "it has failed."));
        timeline.then(ofMinutes(5), a.scrape());
        a.reportStopOfWork(new Trouble(Trouble.Kind.WORK_KEEPS_FAILING, "it keeps failing."));
        timeline.then(ofMinutes(2), a.scrape()).fires("HighlanderWorkKeepsFailing WORK_KEEPS_FAILING");
        timeline.then(ofMinutes(1), running);
        a.reportStopOfWork(new Trouble(Trouble.Kind.WORK_BLOCKED, "it is blocked."));
        timeline.then(ofMinutes(2), a.scrape()).fires("HighlanderWorkBlocked WORK_BLOCKED");
        timeline.then(ofMinutes(1), running);
        timeline.verify(directory);
    }

    @ParameterizedTest
    @MethodSource("commandOnlyInDrills")
    void an_outage_and_unreadable_notes_have_an_alert_each(FrontEnd front) throws Exception {
        String database = postgres().newDatabase();
        ScrapedNode a = start(front, "a", database(database, postgres().port()).set("ledger", "true"));
        Scrape holder = a.await(scrape -> scrape.isIn("running") && scrape.sum("highlander_lease_used_count") > 0);
        Wire wire = wire();
        ScrapedNode b = start(front, "b", database(database, wire.port()).set("ledger", "true"));
        timeline.then(ofHours(1), withoutLease(holder, b.await("standby")));

        wire.close();
        Scrape cutOff = b.await(scrape -> scrape.sum("highlander_ready") == 0 && scrape.sum("highlander_problem") == 1);
        timeline.then(ofMinutes(1), withoutLease(holder, cutOff));
        timeline.then(ofMinutes(10), withoutLease(holder, cutOff)).fires("HighlanderNodeProblem NOT_READY");

        Connection administrator = postgres().connect(database);
        opened.push(administrator);
        administrator.setAutoCommit(false);
        administrator.createStatement().execute("lock table highlander_notes");
        Scrape blind = a.await(scrape -> scrape.sum("highlander_problem", "code=LEDGER_LOCKED") == 1);
        timeline.then(ofMinutes(1), withoutLease(blind));
        timeline.then(ofMinutes(10), withoutLease(blind)).fires("HighlanderNodeProblem LEDGER_LOCKED");
        timeline.then(ofMinutes(1), holder);
        timeline.verify(directory);
    }

    @ParameterizedTest
    @MethodSource("commandOnlyInDrills")
    void a_slow_database_nearly_uses_up_the_lease(FrontEnd front) throws Exception {
        Wire wire = wire();
        ScrapedNode a = start(
                front, "a", database(postgres().newDatabase(), wire.port()).lease(Lease.of(ofSeconds(8))));
        Scrape[] quick = withoutLease(a.await("running"));
        Scrape slow;
        do { // A busy machine adds to the delay, and may cost the node its key.
            a.await("running");
            wire.delayReplies(ofMillis(1900)); // two checks in a row then take 0.475 of the lease
            slow = a.await(scrape -> scrape.sum("highlander_lease_used_max") > 0.45 || !scrape.isIn("running"));
            wire.delayReplies(ofMillis(0));
        } while (!slow.isIn("running") || slow.sum("highlander_ready") == 0);

        timeline.then(ofMinutes(2), slow).fires("HighlanderNodeProblem LEASE_NEARLY_USED_UP");
        timeline.then(ofMinutes(1), quick);
        timeline.verify(directory);
    }

    @ParameterizedTest
    @EnumSource
    void the_fourth_failure_is_a_crash_loop(FrontEnd front) throws Exception {
        ScrapedNode a = start(front, "a", files());
        timeline.then(ofMinutes(20), a.await("running"));
        timeline.then(ofMinutes(5), afterEnds(a, 3, 1));

        thenLoopsAndRecovers(timeline, afterEnds(a, 1, 1));
        thenLoopsAndRecovers(timeline, afterEnds(a, 4, 1));
        timeline.verify(directory);
    }

    @ParameterizedTest
    @MethodSource("commandOnlyInDrills")
    void a_child_that_keeps_ending_without_an_error_is_in_a_crash_loop(FrontEnd front) throws Exception {
        ScrapedNode a = start(front, "a", files());
        timeline.then(ofMinutes(20), a.await("running"));
        thenLoopsAndRecovers(timeline, afterEnds(a, 15, 0));
        timeline.verify(directory);
    }

    @Test
    void a_java_child_is_in_a_crash_loop_however_it_is_restarted() throws Exception {
        List<JavaNode.Start> starts = List.of(
                (highlander, child) -> highlander.standAside(ofSeconds(0)).start(child),
                (highlander, child) ->
                        highlander.restartInPlace(10, ofMinutes(1)).start(child),
                (highlander, child) -> supervise(highlander, child, 10));
        for (var start : starts) {
            ScrapedNode a = startJava(start);
            AlertTimeline own = new AlertTimeline();
            own.then(ofMinutes(20), a.await("running"));
            thenLoopsAndRecovers(own, afterEnds(a, 4, 1));
            own.verify(directory);
            a.stop();
        }
    }

    @Test
    void a_java_child_that_fails_to_start_or_shows_no_progress_is_in_a_crash_loop() throws Exception {
        List<JavaNode.Start> starts = List.of(
                (highlander, child) -> highlander.standAside(ofSeconds(0)).start(child.start(() -> {
                    throw new IOException("on purpose");
                })),
                (highlander, child) -> highlander
                        .standAside(ofSeconds(0))
                        .start(highlander
                                .task(KEY, term -> new CountDownLatch(1).await())
                                .expectProgress(ofMillis(100))));
        for (var start : starts) {
            ScrapedNode a = startJava(start);
            AlertTimeline own = new AlertTimeline();
            own.then(ofMinutes(1), a.await(scrape -> ends(scrape) >= 4)).fires("HighlanderCrashLoop");
            own.then(ofMinutes(15), Scrape.of("a", "")); // restarted without that child
            own.verify(directory);
            a.stop();
        }
    }

    /** The counter of this loop shows 1 for ever, and the gauges of the singleton are gone. */
    @Test
    void a_supervisor_that_gives_up_before_the_first_scrape_has_had_a_crash_loop() throws Exception {
        ScrapedNode a = startJava((highlander, child) ->
                supervise(highlander.restartInPlace(0, ofMinutes(1)).standAside(ofSeconds(0)), child, 0));
        a.endChild(1);
        // The gauges of a closed singleton show 0 for a moment before they are removed.
        Scrape over = a.await(scrape -> ends(scrape) == 1
                && scrape.samples().keySet().stream().noneMatch(series -> series.startsWith("highlander_state{")));

        timeline.then(ofMinutes(20), over).fires("HighlanderCrashLoop", "HighlanderKeyGone");
        timeline.then(ofHours(24), over).fires("HighlanderKeyGone");
        timeline.then(ofMinutes(10), over);
        timeline.verify(directory);
    }

    @Test
    void a_wrong_row_of_a_list_is_reported() throws Exception {
        List<String> crons = new CopyOnWriteArrayList<>(List.of("wrong"));
        ManualTime time = ManualTime.running();
        opened.push(time);
        FakeLocks locks = FakeLocks.withoutLease(time).automatic();
        ScrapedNode a = discardLater(new JavaNode(
                Highlander.with(locks),
                false,
                (highlander, child) -> highlander.schedule(JobSpec.listing(
                        KEY, ofMinutes(10), jobs -> crons.forEach(cron -> jobs.add("acme", cron, "UTC", run -> {}))))));
        time.runUntil(() -> locks.jobRecords().readAll().values().stream().anyMatch(text -> text.contains(" failed ")));
        time.advance(ofMinutes(1));

        Scrape failing = a.await(scrape -> scrape.sum("highlander_job_listed_failing") == 1);
        timeline.then(ofMinutes(10), failing);
        timeline.then(ofMinutes(10), failing).fires("HighlanderListedJobsFailing");

        crons.clear();
        time.advance(ofMinutes(11));
        time.runUntil(() -> locks.jobRecords().readAll().values().stream().anyMatch(ListedRecords::hasLeftItsList));
        time.advance(ofMinutes(1));
        timeline.then(ofMinutes(5), a.await(scrape -> scrape.sum("highlander_job_listed_failing") == 0));

        timeline.verify(directory);
    }

    /** The clock of these nodes is turned by hand, because the alerts are about hours. */
    @Test
    void a_job_that_fails_or_hangs_has_not_succeeded_in_time() throws Exception {
        BlockingQueue<Boolean> succeeds = new LinkedBlockingQueue<>();
        ManualTime time = ManualTime.running();
        opened.push(time);
        FakeLocks locks = FakeLocks.withoutLease(time).automatic();
        ScrapedNode a = discardLater(new JavaNode(
                Highlander.with(locks),
                false,
                (highlander, child) -> highlander.schedule(KEY, Schedule.cron("0 */2 * * *"), run -> {
                    if (!succeeds.take()) {
                        throw new IOException("on purpose");
                    }
                })));
        time.runUntil(() -> !locks.jobRecords().readAll().isEmpty());
        timeline.then(ofMinutes(10), a.await("running"));

        succeeds.add(false);
        time.advance(ofHours(2));
        timeline.then(
                ofMinutes(10), a.await(scrape -> scrape.sum("highlander_job_ticks_total", "outcome=failed") == 1));
        time.advance(ofMinutes(61));
        timeline.then(ofMinutes(10), a.scrape()).fires("HighlanderJobNotSucceeded");

        succeeds.add(true);
        time.advance(ofMinutes(59));
        timeline.then(ofMinutes(10), a.await(scrape -> scrape.sum("highlander_job_stalled") == 0));

        time.advance(ofHours(2));
        a.await(scrape -> scrape.sum("highlander_job_running") == 1);
        time.advance(ofHours(2).plusMinutes(1));
        Scrape hung = a.await(scrape -> scrape.sum("highlander_job_overdue") == 1);
        succeeds.add(true);
        timeline.then(ofMinutes(5), hung).fires("HighlanderJobNotSucceeded");
        timeline.then(ofMinutes(5), hung).fires("HighlanderJobOverdue", "HighlanderJobNotSucceeded");
        timeline.then(
                ofMinutes(5),
                a.await(scrape -> scrape.sum("highlander_job_stalled") + scrape.sum("highlander_job_overdue") == 0));

        timeline.verify(directory);
    }

    @Test
    void an_agent_reports_its_file_its_jobs_its_output_and_its_pings() throws Exception {
        String good = "defaults: {user: " + System.getProperty("user.name") + "}\njobs:\n"
                + "  relay: {command: sleep 600, keep-output: false, restart: always}\n";
        Path jobs = Files.writeString(directory.resolve("jobs.yaml"), good);
        Files.setPosixFilePermissions(jobs, PosixFilePermissions.fromString("rw-------"));
        CommandNode agent = new CommandNode(files(), jobs, jobs.resolve("not-a-directory"));
        discardLater(agent);
        Scrape healthy = agent.await("running");
        timeline.then(ofMinutes(10), healthy);

        Files.writeString(jobs, good + "  typo: {shel: x}\n");
        agent.reload();
        Scrape refused = agent.await(scrape -> scrape.sum("highlander_agent_file_errors") > 0);
        timeline.then(ofMinutes(1), refused);
        timeline.then(ofMinutes(10), refused).fires("HighlanderNodeProblem FILE_REFUSED");

        Files.writeString(jobs, good + "  absent: {command: no-such-program, restart: always}\n");
        agent.reload();
        timeline.then(
                        ofMinutes(10),
                        agent.await(scrape -> scrape.sum("highlander_agent_unfit_jobs") == 1
                                && scrape.sum("highlander_agent_file_errors") == 0))
                .fires("HighlanderNodeProblem JOB_UNFIT");

        good += "  report: {shell: echo done, schedule: '0 0 29 2 *', ping: 'http://127.0.0.1:" + Ports.take() + "'}\n";
        Files.writeString(jobs, good);
        agent.reload();
        timeline.then(ofMinutes(10), agent.await(scrape -> scrape.sum("highlander_state", "state=running") == 2));
        Highlander operator = Highlander.connect(files());
        opened.push(operator);
        await().atMost(ofMinutes(2))
                .until(() ->
                        operator.request(Request.runNow("report", "report")).succeeded());
        Scrape failing = agent.await(scrape -> scrape.sum("highlander_agent_output_failing") == 1
                && scrape.sum("highlander_agent_failed_pings_total") == 2); // the start and the end
        timeline.then(ofMinutes(61), failing)
                .fires("HighlanderNodeProblem OUTPUT_FAILING", "HighlanderNodeProblem PINGS_FAILING");
        timeline.then(ofMinutes(10), failing).fires("HighlanderNodeProblem OUTPUT_FAILING");

        Files.writeString(jobs, good + "  unheard: {shell: exit 1, every: 1d, on-failure: exit 1}\n");
        agent.reload();
        timeline.then(ofMinutes(10), agent.await(scrape -> scrape.sum("highlander_agent_notices_failing") == 1))
                .fires("HighlanderNodeProblem OUTPUT_FAILING", "HighlanderNodeProblem NOTICES_FAILING");
        timeline.then(ofMinutes(10), healthy);
        timeline.verify(directory);
    }

    private static AutoCloseable supervise(Highlander highlander, ChildSpec child, int restarts)
            throws InterruptedException {
        return Supervisor.oneForOne(highlander.wrap(child))
                .maxRestarts(restarts, ofMinutes(1))
                .withoutShutdownHook()
                .start();
    }

    private static void thenLoopsAndRecovers(AlertTimeline timeline, Scrape looped) {
        timeline.then(ofMinutes(16), looped).fires("HighlanderCrashLoop");
        timeline.then(ofMinutes(1), looped);
    }

    /** Ends the child {@code count} times, and returns a scrape of its next run. */
    private static Scrape afterEnds(ScrapedNode node, int count, int status) throws Exception {
        double before = ends(node.scrape());
        for (int i = 0; i < count; i++) {
            node.endChild(status);
        }
        return node.await(scrape -> ends(scrape) == before + count && scrape.isIn("running"));
    }

    private static double ends(Scrape scrape) {
        return scrape.sum("highlander_transitions_total", ENDS);
    }

    private ScrapedNode start(FrontEnd front, String name, LockSettings locks) throws Exception {
        return start(front, name, locks, false);
    }

    private ScrapedNode start(FrontEnd front, String name, LockSettings locks, boolean slowToEnd) throws Exception {
        LockSettings named = locks.node(Node.named(name));
        return discardLater(
                front == FrontEnd.JAVA
                        ? new JavaNode(Highlander.connect(named), slowToEnd, Highlander::start)
                        : new CommandNode(named, slowToEnd));
    }

    private ScrapedNode startJava(JavaNode.Start start) throws InterruptedException {
        return discardLater(new JavaNode(Highlander.connect(files().node(Node.named("a"))), false, start));
    }

    private ScrapedNode discardLater(ScrapedNode node) {
        opened.push(node::discard);
        return node;
    }

    private Wire wire() throws IOException {
        Wire wire = new Wire(postgres().port());
        opened.push(wire);
        return wire;
    }

    private LockSettings files() {
        return LockSettings.of(directory.resolve("locks").toUri().toString());
    }

    private static LockSettings database(String name, int port) {
        String url = postgres().libpqUrl(name).replace(":" + postgres().port(), ":" + port);
        return LockSettings.of(url);
    }

    private static PostgresServer postgres() {
        return PostgresServer.shared(18);
    }
}
