package dev.highlander.drills;

import dev.highlander.drills.judge.MachineClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;

/** Virtual threads, or platform threads with {@code -Ddrills.threads=platform}. */
final class Virtual {
    static final boolean IS_ON = !"platform".equals(System.getProperty("drills.threads"));

    static final String KIND = IS_ON ? "virtual threads" : "platform threads";

    private Virtual() {}

    static ThreadFactory threads() {
        return IS_ON ? Thread.ofVirtual().factory() : Thread::new;
    }

    /** How many nanoseconds it takes until so many run; they end before this returns. */
    static long startedByHand(int number) {
        ThreadFactory factory = threads();
        CountDownLatch begun = new CountDownLatch(number);
        CountDownLatch over = new CountDownLatch(1);
        List<Thread> all = new ArrayList<>();
        long from = MachineClock.nanos();
        for (int i = 0; i < number; i++) {
            Thread thread = factory.newThread(() -> {
                begun.countDown();
                await(over);
            });
            thread.start();
            all.add(thread);
        }
        await(begun);
        long took = MachineClock.nanos() - from;
        over.countDown();
        for (Thread thread : all) {
            join(thread);
        }
        return took;
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
