package dev.highlander;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose store is too slow for its jobs, or refuses some records. Each write turns the virtual clock. */
@Tag("slow")
class JobsDueTogetherTest {
    private static final Schedule DAILY = Schedule.fixedRate(Duration.ofDays(1)).initialDelay(ofSeconds(5));

    private final ManualTime time = ManualTime.create();
    private final FakeLocks locks = FakeLocks.withLease(time, Lease.DEFAULT).automatic();
    private final List<String> begun = new ArrayList<>();
    private long slowUntil;
    private Runnable beforeWrite = () -> {};
    private Consumer<String> write = id -> time.advance(ofMillis(800));

    private final JobRecords slow = proxy(JobRecords.class, (proxy, method, arguments) -> {
        if (method.getName().equals("replace") && time.nanos() < slowUntil) {
            beforeWrite.run();
            write.accept((String) arguments[0]);
        }
        return method.invoke(locks.jobRecords(), arguments);
    });
    private final Highlander node = Highlander.with(proxy(
                    Locks.class,
                    (proxy, method, arguments) ->
                            method.getName().equals("jobRecords") ? slow : method.invoke(locks, arguments)))
            .withoutShutdownHook();

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @AfterEach
    void stopAll() {
        beginToClose();
        time.advance(ofMinutes(1));
    }

    private void beginToClose() {
        node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
    }

    private void start(String prefix, int jobs, Schedule schedule) {
        for (int i = 0; i < jobs; i++) {
            node.schedule(prefix + i, schedule, run -> {
                if (time.nanos() < slowUntil) {
                    begun.add(run.job());
                }
            });
        }
        time.advance(ofSeconds(2));
    }

    private void beSlowFor(Duration length) {
        slowUntil = time.nanos() + length.toNanos();
        while (time.nanos() < slowUntil) {
            time.advance(ofSeconds(1));
        }
    }

    @Test
    void each_tick_begins_once_and_the_log_has_one_warning() {
        start("tenant-", 100, DAILY);

        List<String> warnings = JobLines.in(Level.WARNING, () -> beSlowFor(ofMinutes(3)));

        assertThat(begun).hasSize(100).doesNotHaveDuplicates();
        assertThat(warnings).hasSize(1);
    }

    @Test
    void under_a_lasting_overload_each_job_gets_its_turn() {
        start("poll-", 40, Schedule.fixedRate(ofSeconds(1)));

        beSlowFor(ofMinutes(4));

        assertThat(Set.copyOf(begun.subList(begun.size() / 2, begun.size()))).hasSize(40);
    }

    @Test
    void a_stop_leaves_the_waiting_ticks_to_the_next_term() {
        start("tenant-", 100, DAILY);
        beforeWrite = () -> {
            if (begun.size() == 1) {
                beginToClose();
            }
        };
        beSlowFor(ofMinutes(3));
        assertThat(begun).hasSizeLessThan(100);

        slowUntil = time.nanos() + ofMinutes(9).toNanos();
        start("tenant-", 100, DAILY);
        beSlowFor(ofMinutes(3));

        assertThat(begun).hasSize(100).doesNotHaveDuplicates();
    }

    /** A full quota refuses a write at once, and a locked row after a timeout. */
    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void a_job_goes_on_beside_a_hundred_whose_records_are_refused(int millisOfARefusal) {
        List<Long> runs = new ArrayList<>();
        node.schedule("invoices", Schedule.fixedRate(ofSeconds(2)), run -> runs.add(time.nanos()));
        start("report-", 100, Schedule.fixedRate(ofSeconds(10)));
        write = id -> {
            if (!id.equals(JobRecord.idOf(Key.of("invoices"), "invoices"))) {
                time.advance(ofMillis(millisOfARefusal));
                throw new LocksUnavailableException("This record is refused.", null);
            }
        };

        List<String> warnings = JobLines.in(Level.WARNING, () -> beSlowFor(ofMinutes(2)));

        assertThat(runs)
                .filteredOn(
                        at -> at < slowUntil && at >= slowUntil - ofMinutes(1).toNanos())
                .hasSizeGreaterThan(25);
        assertThat(warnings).filteredOn(line -> line.contains("can't be used")).hasSize(1);
    }
}
