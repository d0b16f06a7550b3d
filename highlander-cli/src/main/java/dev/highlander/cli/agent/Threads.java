package dev.highlander.cli.agent;

import java.util.concurrent.ThreadFactory;

/** Makes the threads of the agent's pools. */
final class Threads {
    private Threads() {}

    static ThreadFactory named(String name) {
        return work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
