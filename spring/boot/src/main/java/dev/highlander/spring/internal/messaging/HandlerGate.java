package dev.highlander.spring.internal.messaging;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Knows the threads that handle a message, and can keep further ones from beginning. */
final class HandlerGate {
    private final List<Thread> inside = new ArrayList<>();
    private boolean isClosed;
    private long lastLeftNanos = System.nanoTime();

    /** Enters even if the gate is closed, for work that can't be refused. */
    synchronized void enter() {
        inside.add(Thread.currentThread());
    }

    synchronized boolean tryEnter() {
        return !isClosed && inside.add(Thread.currentThread());
    }

    /** Enters even a closed gate while another thread is inside, for work on which that thread may wait. */
    synchronized boolean tryEnterIfOccupied() {
        Thread current = Thread.currentThread();
        return !inside.stream().allMatch(current::equals) && inside.add(current);
    }

    /** Does nothing if this thread is not inside. */
    synchronized void leave() {
        if (inside.remove(Thread.currentThread())) {
            lastLeftNanos = System.nanoTime();
        }
    }

    synchronized void open() {
        isClosed = false;
    }

    synchronized void close() {
        isClosed = true;
    }

    synchronized List<Thread> threads() {
        return List.copyOf(inside);
    }

    /** Whether no thread has been inside for {@code time}, counted from {@code sinceNanos} at the earliest. */
    synchronized boolean isIdleFor(Duration time, long sinceNanos) {
        long now = System.nanoTime();
        return inside.isEmpty() && Math.min(now - sinceNanos, now - lastLeftNanos) >= time.toNanos();
    }
}
