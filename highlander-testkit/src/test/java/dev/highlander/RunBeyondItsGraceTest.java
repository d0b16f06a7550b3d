package dev.highlander;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.job.RunRecord;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A deployment interrupts a run at the end of its grace. The write of that outcome is slow. */
class RunBeyondItsGraceTest {
    private final ManualTime time = ManualTime.withThreads();
    private final FakeLocks locks = FakeLocks.withLease(time, Lease.DEFAULT).automatic();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch writes = new CountDownLatch(1);
    private final CountDownLatch answer = new CountDownLatch(1);

    private final JobRecords slow = proxy(JobRecords.class, (proxy, method, arguments) -> {
        if (method.getName().equals("replace") && begun.getCount() == 0) {
            writes.countDown();
            answer.await();
        }
        return method.invoke(locks.jobRecords(), arguments);
    });
    private final Highlander node = Highlander.with(proxy(
                    Locks.class,
                    (proxy, method, arguments) ->
                            method.getName().equals("jobRecords") ? slow : method.invoke(locks, arguments)))
            .withoutShutdownHook()
            .whenStuck(WhenStuck.REPORT);

    private FakeLocks.FakeHold hold;

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @BeforeEach
    void closeDuringARun() {
        Singleton job = node.schedule("export", Schedule.fixedRate(Duration.ofHours(1)), run -> {
            begun.countDown();
            new CountDownLatch(1).await();
        });
        time.runUntil(() -> begun.getCount() == 0 && job.isRunning());
        hold = locks.holds().get(0);
        Term term = job.term().orElseThrow();
        ((OpenSingleton) job).beginToClose();
        time.runUntil(() -> job.state() == State.STOPPING);
        time.advance(ofSeconds(30));
        time.runUntil(() -> writes.getCount() == 0 && !term.isHeld());
    }

    @AfterEach
    void stopAll() {
        answer.countDown();
        time.runUntil(() -> node.jobs().isEmpty());
        time.close();
    }

    @Test
    void the_next_holder_finds_the_true_reason_instead_of_blaming_a_crash() {
        time.advance(ofMillis(900));
        assertThat(hold.isReleased()).isFalse();

        answer.countDown();
        time.runUntil(hold::isReleased);

        String stored = locks.jobRecords().readAll().get(JobRecord.idOf(hold.key(), "export"));
        assertThat(JobRecord.parse(stored).orElseThrow().history())
                .map(RunRecord::detail)
                .containsExactly("it did not end within its grace");
    }

    @Test
    void a_store_that_does_not_answer_does_not_keep_the_key() {
        time.advance(ofSeconds(1));

        assertThat(hold.isReleased()).isTrue();
    }
}
