package dev.highlander;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.Trouble;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.Exit;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node reports the transactions that have been silent since before its takeover, in virtual time. */
class BlockedWorkTest {
    private final ReservingStage stage = new ReservingStage();
    private final ManualTime time = stage.time;
    private final Stage.Puppets puppets = stage.puppets();
    private final Map<Integer, Long> silentSinceByPid = new TreeMap<>();
    private boolean blocks = true;
    private boolean isRefused;
    private int queries;

    @BeforeEach
    void connect() {
        stage.shelf.jdbcUrl = Optional.of("jdbc:postgresql:shop");
        stage.shelf.silent = this::answer;
    }

    @AfterEach
    void stopAll() {
        stage.node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.runUntilIdle();
        puppets.all.forEach(each -> each.end(Exit.stopped()));
        time.advance(ofMinutes(1));
    }

    @Test
    void a_transaction_is_logged_once_for_all_keys_and_is_a_problem_only_while_it_blocks() {
        blocks = false;
        silentSinceByPid.put(4711, time.nanos());
        Singleton billing = takeOver("billing");
        takeOver("mail");

        assertThat(linesWithin(25, Level.WARNING)).isEmpty();
        assertThat(linesWithin(60, Level.WARNING)).singleElement().asString().contains("10.0.0.5", "pid = 4711");
        assertThat(NodeHealth.troubleOf(billing)).isEmpty();

        blocks = true;
        assertThat(linesWithin(5, Level.WARNING)).isEmpty();
        assertThat(NodeHealth.troubleOf(billing).map(Trouble::kind)).contains(Trouble.Kind.WORK_BLOCKED);

        silentSinceByPid.clear();
        queries = 0;
        time.advance(ofMinutes(2));
        assertThat(NodeHealth.troubleOf(billing)).isEmpty();
        assertThat(queries).isOne();
    }

    @Test
    void one_query_serves_all_keys_and_ignores_a_transaction_that_spoke_after_the_takeover() {
        takeOver("billing");
        takeOver("mail");
        silentSinceByPid.put(4711, time.nanos());

        assertThat(linesWithin(120, Level.WARNING)).isEmpty();
        assertThat(queries).isOne();
    }

    @Test
    void a_later_takeover_has_its_own_delay_and_its_own_transactions() {
        Singleton early = takeOver("billing");
        silentSinceByPid.put(4711, time.nanos());
        time.advance(ofSeconds(20));
        Singleton late = takeOver("mail");

        assertThat(linesWithin(25, Level.WARNING)).isEmpty();
        assertThat(linesWithin(5, Level.WARNING)).hasSize(1);
        assertThat(NodeHealth.troubleOf(early)).isEmpty();
        assertThat(NodeHealth.troubleOf(late)).isPresent();

        late.stepDown(ofMinutes(1));
        time.runUntilIdle();
        puppets.last().end(Exit.stopped());
        assertThat(NodeHealth.troubleOf(late)).isEmpty();
    }

    @Test
    void a_failed_query_is_logged_once_and_repeated() {
        silentSinceByPid.put(4711, time.nanos());
        Singleton billing = takeOver("billing");
        isRefused = true;
        assertThat(linesWithin(40, Level.INFO)).isEmpty();
        assertThat(linesWithin(120, Level.INFO)).singleElement().asString().contains("denied");

        isRefused = false;
        time.advance(ofMinutes(1));

        assertThat(NodeHealth.troubleOf(billing)).isPresent();
    }

    @Test
    void a_node_asks_after_its_own_lost_term_but_not_after_a_graceful_stop() {
        stage.shelf.seesEnds = true;
        Singleton billing = takeOver("billing");
        time.advance(ofMinutes(1));

        stage.locks.lose(billing.key(), Loss.DISCONNECTED);
        assertThat(queriesInNextTerm(billing)).isOne();

        billing.stepDown(Duration.ZERO);
        assertThat(queriesInNextTerm(billing)).isZero();
    }

    private int queriesInNextTerm(Singleton stopping) {
        queries = 0;
        time.runUntilIdle();
        puppets.last().end(Exit.stopped());
        time.advance(ofMinutes(2));
        assertThat(stopping.state()).isEqualTo(State.RUNNING);
        return queries;
    }

    private Singleton takeOver(String key) {
        Singleton singleton = stage.node.start(Key.of(key), puppets.spec());
        time.advance(ofSeconds(1));
        return singleton;
    }

    private List<String> linesWithin(int seconds, Level level) {
        return JobLines.in("dev.highlander", level, () -> time.advance(ofSeconds(seconds)));
    }

    private List<SilentTransaction> answer() {
        queries++;
        if (isRefused) {
            throw new LocksUnavailableException("denied", null);
        }
        return silentSinceByPid.entrySet().stream()
                .map(each -> new SilentTransaction(
                        each.getKey(),
                        "2030-01-01",
                        "10.0.0.5",
                        Duration.ofNanos(time.nanos() - each.getValue()),
                        blocks))
                .toList();
    }
}
