package dev.highlander.drills;

import dev.highlander.drills.judge.MachineClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;

/** Virtual threads, which Java has from 21 on; platform threads before, or with {@code -Ddrills.threads=platform}. */
final class Virtual {
    static final boolean THERE =
            Runtime.version().feature() >= 21 && !"platform".equals(System.getProperty("drills.threads"));

    static final String KIND = THERE ? "virtual threads" : "platform threads";

    private Virtual() {}

    static ThreadFactory threads() {
        if (!THERE) {
            return Thread::new;
        }
        try {
            Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
            return (ThreadFactory) Class.forName("java.lang.Thread$Builder")
                    .getMethod("factory")
                    .invoke(builder);
        } catch (ReflectiveOperationException e) {
            throw new DrillException("This Java has no virtual threads after all.", e);
        }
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
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
