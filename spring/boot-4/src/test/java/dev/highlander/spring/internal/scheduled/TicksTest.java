package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.Term;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Each tick of a cron schedule begins at most once, on whichever instance, and is made up for only where that is wanted. */
class TicksTest {
    private static final Key KEY = Key.of("jobs");
    private final Instant longAgo = Instant.now().minus(Duration.ofDays(3 * 366));

    private final Ran ran = new Ran();
    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);

    /** Of a table that others have written to as well. */
    private static final class Remembered implements Ticks {
        private final Map<String, Instant> begun = new ConcurrentHashMap<>();
        private final Instant first;

        Remembered(Instant first) {
            this.first = first;
        }

        @Override
        public Optional<Instant> begunUntil(String schedule, Term term) {
            return Optional.of(begun.computeIfAbsent(schedule, missing -> first));
        }

        @Override
        public synchronized boolean begin(String schedule, Term term, Instant tick) {
            boolean begins = begunUntil(schedule, term).orElseThrow().isBefore(tick);
            if (begins) {
                begun.put(schedule, Instant.now());
            }
            return begins;
        }
    }

    private ApplicationContextRunner application(Ticks ticks, Class<?> jobs) {
        return Fakes.on(locks)
                .withAllowBeanDefinitionOverriding(true)
                .withBean(Ran.class, () -> ran)
                .withBean("highlanderTicks", Ticks.class, () -> ticks)
                .withUserConfiguration(Scheduling.class, jobs);
    }

    @Test
    void of_all_ticks_that_were_missed_the_latest_is_made_up_for_once() {
        application(new Remembered(longAgo), CatchesUp.class).run(context -> {
            begin();
            assertThat(untilMarkerOf(1)).containsExactly("yearly");

            locks.lose(KEY, Loss.DISCONNECTED);
            begin();

            assertThat(untilMarkerOf(2)).isEmpty();
        });
    }

    @Test
    void nothing_is_made_up_for_unless_that_is_wanted() {
        application(new Remembered(longAgo), Plain.class).run(context -> {
            begin();

            assertThat(untilMarkerOf(1)).isEmpty();
        });
    }

    @Test
    void a_tick_that_has_begun_elsewhere_does_not_begin_again() {
        Instant until = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(3);
        application(new Remembered(until), EverySecond.class).run(context -> {
            begin();

            assertThat(Instant.parse(ran.next())).isAfter(until);
        });
    }

    /** What ran before the run that each term has after all that it makes up for. */
    private List<String> untilMarkerOf(long token) throws InterruptedException {
        List<String> before = new ArrayList<>();
        for (String next = ran.next(); !next.equals("marker " + token); next = ran.next()) {
            before.add(next);
        }
        return before;
    }

    private void begin() {
        await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(KEY) == 1);
        locks.grant(KEY);
    }

    @Test
    void the_table_lets_each_tick_begin_once_and_none_under_an_earlier_term() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        Ticks one = new TickTable(() -> server.connect(database), Namespace.DEFAULT, null, Lease.DEFAULT);
        Ticks other = new TickTable(
                () -> {
                    Connection connection = server.connect(database);
                    connection.setAutoCommit(false);
                    return connection;
                },
                Namespace.DEFAULT,
                "public",
                Lease.DEFAULT);
        Instant tick = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(60);

        assertThat(one.begunUntil("a", term(1)).orElseThrow()).isBefore(tick);
        assertThat(one.begin("a", term(1), tick)).isTrue();
        assertThat(one.begin("a", term(1), tick)).isFalse();
        assertThat(other.begunUntil("a", term(2))).contains(tick);
        assertThat(other.begin("a", term(2), tick)).isFalse();
        assertThat(one.begin("a", term(1), tick.plusSeconds(1))).isFalse();
        assertThat(other.begin("a", term(2), tick.plusSeconds(1))).isTrue();
        assertThatThrownBy(() -> one.begunUntil("a", term(1))).hasMessageContaining("Term 1 of jobs is over");
        assertThat(new TickTable(() -> server.connect(database), new Namespace("other"), null, Lease.DEFAULT)
                        .begunUntil("a", term(1))
                        .orElseThrow())
                .isBefore(tick);
    }

    @Test
    void a_clock_that_is_far_ahead_does_not_keep_others_from_running() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        Ticks ticks = new TickTable(() -> server.connect(database), Namespace.DEFAULT, null, Lease.DEFAULT);
        ticks.begunUntil("a", term(1));

        assertThat(ticks.begin("a", term(1), Instant.now().plus(Duration.ofDays(366))))
                .isTrue();

        assertThat(ticks.begin("a", term(1), Instant.now().plusSeconds(1))).isTrue();
    }

    @Test
    void the_guide_creates_the_same_table() throws Exception {
        String guide = Files.readString(Path.of("../../docs/spring-boot.md")).replaceAll("\\s+", " ");

        assertThat(guide.replace("( ", "(")).contains("create table highlander_ticks" + TickTable.COLUMNS);
    }

    /** Of that token; nothing else is asked of it. */
    static Term term(long token) {
        return (Term) Proxy.newProxyInstance(
                Term.class.getClassLoader(),
                new Class<?>[] {Term.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "key" -> KEY;
                    case "token" -> token;
                    default -> "node-" + token;
                });
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    @ClusterSingleton(value = "jobs", catchUp = true)
    record CatchesUp(Ran ran) {
        @Scheduled(cron = "0 0 0 1 1 *")
        void yearly() {
            ran.tell("yearly");
        }

        @Scheduled(initialDelay = 500)
        void marker(Term term) {
            ran.tell("marker " + term.token());
        }
    }

    @ClusterSingleton("jobs")
    record Plain(Ran ran) {
        @Scheduled(cron = "0 0 0 1 1 *")
        void yearly() {
            ran.tell("yearly");
        }

        @Scheduled(initialDelay = 500)
        void marker(Term term) {
            ran.tell("marker " + term.token());
        }
    }

    record EverySecond(Ran ran) {
        @Scheduled(cron = "* * * * * *")
        @ClusterSingleton("jobs")
        void tick() {
            ran.tell(Instant.now().toString());
        }
    }
}
