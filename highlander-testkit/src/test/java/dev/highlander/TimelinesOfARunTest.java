package dev.highlander;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Records the timelines of {@code proof/spec/runs.md} from whole nodes in virtual time. A task takes time by turning the clock. */
class TimelinesOfARunTest {
    private static final Duration FIRST_TICK = ofMinutes(1);

    private final List<String> lines = new ArrayList<>();
    private final Recorded a = new Recorded("A");

    @Test
    void a_plain_tick() {
        a.live(() -> a.time.advance(ofSeconds(5)));

        assertDocumented();
    }

    @Test
    void a_run_through_an_outage() {
        a.live(() -> {
            a.time.advance(ofSeconds(5));
            a.say("! the lock service goes away");
            a.shelf.isAway = true;
            a.locks.cutOff();
            a.time.advance(ofSeconds(60));
            a.say("! the lock service is back");
            a.shelf.isAway = false;
            a.locks.reconnect();
            a.time.advance(ofSeconds(5));
        });

        assertDocumented();
    }

    @Test
    void a_crash_during_a_run() {
        Recorded b = new Recorded("B");
        a.live(() -> {
            a.time.advance(ofSeconds(5));
            a.say("! is killed");
            a.isGone = true;
            b.inheritFrom(a);
        });
        b.time.advance(ofMillis(12_500));
        b.live(() -> b.time.advance(ofSeconds(5)));

        assertDocumented();
    }

    private void assertDocumented() {
        assertThat(Path.of("../proof/spec/runs.md"))
                .content()
                .contains("```text\n" + String.join("\n", lines) + "\n```");
    }

    /** A node with a clock and a lock service of its own, so that nothing of it reaches a successor after its death. */
    private final class Recorded {
        final ManualTime time = ManualTime.create();
        final FakeLocks locks = FakeLocks.withLease(time, Lease.DEFAULT).automatic();
        final ReservingLocks shelf = new ReservingLocks();
        private final Instant tick = time.instant().plus(FIRST_TICK);
        private final String name;
        boolean isGone;

        Recorded(String name) {
            this.name = name;
        }

        void inheritFrom(Recorded dead) {
            // This uses up the token of the dead node's term.
            close(Highlander.with(locks).withoutShutdownHook().schedule("report", Schedule.oncePerTerm(), run -> {}));
            JobRecords records = locks.jobRecords();
            dead.locks
                    .jobRecords()
                    .readAll()
                    .forEach((id, text) -> records.replace(id, records.readAll().get(id), text));
            // The dead node was on another machine, so its fingerprint proves nothing here.
            dead.shelf.records.forEach((id, text) -> shelf.records.put(id, text + "-elsewhere"));
            time.advance(Duration.between(time.instant(), dead.time.instant()));
        }

        void live(Runnable work) {
            Singleton job = Highlander.with(watchedLocks())
                    .withoutShutdownHook()
                    .listener(change -> say("singleton is " + change.to()))
                    .schedule(JobSpec.of(
                                    "report",
                                    Schedule.fixedRate(Duration.ofHours(1)).initialDelay(FIRST_TICK),
                                    run -> {
                                        say("BEGINS try " + run.attempt());
                                        work.run();
                                        say("ENDS try " + run.attempt());
                                    })
                            .retries(1, ofSeconds(10)));
            time.advance(ofMinutes(6));
            isGone = true;
            close(job);
        }

        private void close(Singleton job) {
            time.advance(ofSeconds(2));
            ((OpenSingleton) job).beginToClose();
            time.runUntilIdle();
        }

        void say(String what) {
            double seconds = Duration.between(tick, time.instant()).toMillis() / 1000.0;
            if (!isGone && seconds >= 0) {
                lines.add(String.format(Locale.ROOT, "%5.1f  %s  %s", seconds, name, what));
            }
        }

        private Locks watchedLocks() {
            JobRecords records = watched(
                    JobRecords.class,
                    locks.jobRecords(),
                    text -> JobRecord.parse(text)
                            .flatMap(record -> record.history().stream().findFirst())
                            .map(run -> "records try " + run.attempt() + " as " + run.outcome()));
            ReservationShelf reservations = watched(
                    ReservationShelf.class,
                    shelf,
                    text -> Reservation.parse(text)
                            .map(record -> record.isFree()
                                    ? "frees the reservation of term " + record.token()
                                    : "reserves the key for term " + record.token()
                                            + (record.hasLock() ? "" : ", without its lock")));
            return (Locks) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Locks.class, ReservationShelf.Source.class},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "jobRecords" -> records;
                        case "reservations" -> reservations;
                        default -> method.invoke(locks, arguments);
                    });
        }

        private <T> T watched(Class<T> type, T store, Function<String, Optional<String>> describe) {
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                        try {
                            Object result = method.invoke(store, arguments);
                            if (method.getName().matches("replace|reserve") && result.equals(true)) {
                                describe.apply((String) arguments[2]).ifPresent(this::say);
                            }
                            return result;
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    }));
        }
    }
}
