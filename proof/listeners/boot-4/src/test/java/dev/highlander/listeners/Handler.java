package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Notes the numbers that one instance has handled. A test can hold one of them in progress, and make another kill its consumer. */
final class Handler {
    final List<Integer> handled = new CopyOnWriteArrayList<>();
    final CountDownLatch isHolding = new CountDownLatch(1);
    final CountDownLatch mayGoOn = new CountDownLatch(1);
    final AtomicInteger diesAt = new AtomicInteger(-1);
    volatile int holds = -1;

    void handle(String message) {
        int number = Integer.parseInt(message);
        if (number == holds) {
            isHolding.countDown();
            pass(mayGoOn);
        }
        if (diesAt.compareAndSet(number, -1)) {
            if (holds >= 0) {
                pass(isHolding);
            }
            throw new StackOverflowError("on purpose");
        }
        handled.add(number);
    }

    static void pass(CountDownLatch signal) {
        try {
            assertThat(signal.await(2, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException("The handler was interrupted.", e);
        }
    }
}
