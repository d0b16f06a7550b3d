package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.placement.Mobility;
import dev.highlander.internal.request.MoveMessage;
import dev.highlander.internal.request.StandstillMessage;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.internal.singleton.hints.AgentJobRecipe;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The jobs of agents on three nodes, in virtual time. */
@Tag("slow")
class BalanceOfAgentsTest {
    private static final Logger LOG = Logger.getLogger("dev.highlander");
    private static final Schedule SELDOM = Schedule.cron("0 0 29 2 *");

    private final ManualTime time = ManualTime.create();
    private final SharedLocks locks = new SharedLocks(time);
    private final Map<String, List<Singleton>> up = new TreeMap<>();
    private final AtomicInteger starts = new AtomicInteger();
    private final List<String> texts = new ArrayList<>();
    private final Messages operator = locks.open("operator").messages().orElseThrow();

    @BeforeAll
    static void saysNothingOfTheManyStarts() {
        LOG.setLevel(Level.OFF);
    }

    @AfterAll
    static void speaksAgain() {
        LOG.setLevel(null);
    }

    private Highlander node(String name) {
        return Highlander.with(locks.open(name)).withoutShutdownHook().listener(change -> {
            if (change.to() == State.RUNNING) {
                starts.incrementAndGet();
            }
        });
    }

    private void start(Highlander node, int jobs, Schedule schedule, Mobility mobility) {
        up.put(
                node.locks().node().name(),
                IntStream.range(0, jobs)
                        .mapToObj(i -> node.jobs("job-" + i, JobSpec.of("job", schedule, run -> {})))
                        .map(spec -> node.start(AgentJobRecipe.wrap(spec, "jobs.yaml", mobility, Optional.empty())))
                        .toList());
    }

    private void startEach(int seconds, int jobs, Mobility mobility, String... names) {
        for (String name : names) {
            start(node(name), jobs, SELDOM, mobility);
            pass(seconds);
        }
    }

    private void pass(int seconds) {
        time.advance(Duration.ofSeconds(seconds));
    }

    private List<Long> shares() {
        return up.values().stream()
                .map(all -> all.stream().filter(Singleton::isRunning).count())
                .toList();
    }

    private void assertAtRest() {
        int before = starts.get();
        Subscription listening = operator.listen(texts::add);
        pass(120);
        listening.close();
        assertThat(starts).hasValue(before);
        assertThat(texts).noneMatch(text -> text.startsWith("has ") || text.startsWith("next "));
    }

    @Test
    void idle_jobs_even_out_after_late_starts_and_after_a_drain() {
        startEach(20, 60, Mobility.BUSY, "a", "b", "c");
        assertThat(shares()).containsExactly(20L, 20L, 20L);
        assertThat(starts).hasValue(60 + 30 + 20);

        for (int round = 1; round <= 3; round++) {
            request(new StandstillMessage.Begin(
                    new Standstill(Standstill.Kind.NODE, "c", "anna", time.instant(), false)));
            assertThat(shares()).containsExactly(30L, 30L, 0L);
            request(new StandstillMessage.End(new Subject(Standstill.Kind.NODE, "c"), time.instant(), "anna"));
            assertThat(shares()).containsExactly(20L, 20L, 20L);
        }
        assertThat(locks.waits).containsOnly(Duration.ZERO);
        assertAtRest();
    }

    private void request(StandstillMessage change) {
        operator.send(RequestText.of(change));
        pass(20);
    }

    @Test
    void agents_that_start_together_share_their_daemons_and_a_later_one_takes_none() {
        startEach(2, 9, Mobility.OPENS, "c", "a", "b");
        pass(2);
        assertThat(shares()).containsExactly(3L, 3L, 3L);

        startEach(60, 9, Mobility.OPENS, "d");
        assertThat(starts).hasValue(9);
    }

    @Test
    void the_share_of_an_agent_that_dies_before_the_deal_starts_anyway() {
        startEach(1, 4, Mobility.OPENS, "a", "b");
        up.remove("b");
        locks.kill("b");
        pass(5);

        assertThat(shares()).containsExactly(4L);
    }

    @Test
    void jobs_stay_away_from_avoided_and_dead_nodes_and_from_other_programs() {
        startEach(1, 6, Mobility.BUSY, "dead");
        start(node("a").avoidedNodes("b"), 6, SELDOM, Mobility.BUSY);
        pass(1);
        up.remove("dead");
        locks.kill("dead");
        pass(20);
        start(node("b").avoidedNodes("b"), 6, SELDOM, Mobility.BUSY);
        startEach(30, 6, Mobility.NONE, "program");

        assertThat(shares()).containsExactly(6L, 0L, 0L);
        assertAtRest();
    }

    @Test
    void a_job_goes_to_its_preferred_node_and_contrary_preferences_come_to_rest() {
        start(node("a").preferredNodes("b"), 1, SELDOM, Mobility.BUSY);
        pass(10);
        start(node("b").preferredNodes("a"), 1, SELDOM, Mobility.BUSY);
        pass(60);

        assertThat(starts).hasValue(3);
        assertAtRest();
    }

    @Test
    void a_job_whose_tick_is_near_does_not_move() {
        Schedule soon = Schedule.fixedRate(Duration.ofHours(1)).initialDelay(Duration.ofSeconds(19));
        start(node("a"), 4, soon, Mobility.BUSY);
        pass(1);
        start(node("b"), 4, soon, Mobility.BUSY);
        pass(15);

        assertThat(shares()).containsExactly(4L, 0L);
    }

    @Test
    void a_job_that_a_person_has_moved_stays() {
        start(node("a").preferredNodes("a"), 1, SELDOM, Mobility.BUSY);
        start(node("b").preferredNodes("a"), 1, SELDOM, Mobility.BUSY);
        pass(10);

        operator.send(MoveMessage.write(
                        List.of(new MoveMessage.Leave("id of a", Key.of("job-0"), 10_000_000_000L, "anna", "")))
                .get(0));
        up.get("a").get(0).stepDown(Duration.ofSeconds(5));
        pass(10);
        startEach(60, 2, Mobility.NONE, "program"); // makes all nodes describe themselves

        assertThat(shares()).containsExactly(0L, 1L, 1L);
    }
}
