package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.springframework.dao.DataAccessException;

/** Notes the numbers that one instance has handled. A test can hold one of them in progress, and make another kill its consumer. */
final class Handler {
    final List<Integer> handled = new CopyOnWriteArrayList<>();
    final CountDownLatch isHolding = new CountDownLatch(1);
    final CountDownLatch mayGoOn = new CountDownLatch(1);
    final AtomicInteger diesAt = new AtomicInteger(-1);
    volatile int holds = -1;
    volatile IntConsumer beforeEach = number -> {};

    /** Each call fails until this many have. The second failure stays in progress until {@link #mayGoOn}. */
    volatile int maxFailures;

    final AtomicInteger calls = new AtomicInteger();

    /** This code holds a call instead of {@link #mayGoOn}, if it is set. It must count {@link #isHolding} down itself. */
    volatile Runnable waitsIn;

    /** Whether a failure of the database ends a call as a success would. */
    volatile boolean swallowsFailures;

    void handle(String message) {
        try {
            handle(Integer.parseInt(message));
        } catch (DataAccessException e) {
            if (!swallowsFailures) {
                throw e;
            }
        }
    }

    private void handle(int number) {
        beforeEach.accept(number);
        int call = calls.incrementAndGet();
        if (call <= maxFailures) {
            if (call == 2) {
                hold();
            }
            throw new IllegalStateException("on purpose");
        }
        if (number == holds) {
            hold();
        }
        if (diesAt.compareAndSet(number, -1)) {
            if (holds >= 0) {
                pass(isHolding);
            }
            throw new StackOverflowError("on purpose");
        }
        handled.add(number);
    }

    void hold() {
        if (waitsIn != null) {
            waitsIn.run();
        } else {
            isHolding.countDown();
            pass(mayGoOn);
        }
    }

    static void pass(CountDownLatch signal) {
        try {
            assertThat(signal.await(4, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException("The handler was interrupted.", e);
        }
    }
}
