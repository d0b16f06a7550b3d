package dev.highlander.spring;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** What ran, in order, and a body that runs until it is interrupted. */
public final class Ran {
    private final LinkedBlockingQueue<String> told = new LinkedBlockingQueue<>();

    public void tell(String what) {
        told.add(what);
    }

    public void untilInterrupted(String name) throws InterruptedException {
        tell(name + " began");
        try {
            new CountDownLatch(1).await();
        } finally {
            tell(name + " ended");
        }
    }

    /** The next thing that was told, which comes within two minutes or never. */
    public String next() throws InterruptedException {
        String next = told.poll(120, TimeUnit.SECONDS);
        return next == null ? "nothing within two minutes" : next;
    }

    /** Waits until something was told, and leaves it to be taken. */
    public void awaitAny() throws InterruptedException {
        told.put(next());
    }

    public boolean isEmpty() {
        return told.isEmpty();
    }
}
