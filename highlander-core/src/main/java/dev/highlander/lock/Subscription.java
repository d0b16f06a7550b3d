package dev.highlander.lock;

/** The registration of a listener. Closing it removes the listener, and never throws. */
public interface Subscription extends AutoCloseable {
    @Override
    void close();
}
