package dev.highlander.spring.internal.messaging.receiver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Knows the threads that handle a message, and can keep further ones from beginning. */
public final class HandlerGate {
    private final List<Thread> threadsInside = new ArrayList<>();
    private boolean isClosed;
    private long lastLeftNanos = System.nanoTime();

    /** Enters even if the gate is closed, for work that can't be refused. */
    public synchronized void enterEvenIfClosed() {
        threadsInside.add(Thread.currentThread());
    }

    public synchronized boolean tryEnter() {
        return !isClosed && threadsInside.add(Thread.currentThread());
    }

    /** Enters even a closed gate while another thread is inside, for work on which that thread may wait. */
    public synchronized boolean tryEnterIfOccupied() {
        Thread current = Thread.currentThread();
        return !threadsInside.stream().allMatch(current::equals) && threadsInside.add(current);
    }

    /** Does nothing if this thread is not inside. */
    public synchronized void leave() {
        if (threadsInside.remove(Thread.currentThread())) {
            lastLeftNanos = System.nanoTime();
        }
    }

    public synchronized void open() {
        isClosed = false;
    }

    public synchronized void close() {
        isClosed = true;
    }

    public synchronized boolean isClosed() {
        return isClosed;
    }

    public synchronized List<Thread> threads() {
        return List.copyOf(threadsInside);
    }

    /** Whether no thread has been inside for {@code time}, counted from {@code sinceNanos} at the earliest. */
    public synchronized boolean isIdleFor(Duration time, long sinceNanos) {
        long now = System.nanoTime();
        return threadsInside.isEmpty() && Math.min(now - sinceNanos, now - lastLeftNanos) >= time.toNanos();
    }
}
