package org.client;

import java.util.concurrent.FutureTask;

/** A library that waits for a future in each call, as Kafka's producer does. */
public final class Client {
    private Client() {}

    public static void call() throws Exception {
        new FutureTask<>(() -> "answer").get();
    }
}
