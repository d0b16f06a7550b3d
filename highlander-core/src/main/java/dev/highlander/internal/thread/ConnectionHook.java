package dev.highlander.internal.thread;

import java.util.function.Consumer;

/**
 * Marks a stop hook that ends a thread's wait for a database. It must not block. The stop of a run calls it after the task's own hooks,
 * and before the interrupt.
 */
public interface ConnectionHook<R> extends Consumer<R> {}
