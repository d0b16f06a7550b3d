package dev.highlander.internal.lifeline;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import dev.highlander.spi.Conditions;
import dev.highlander.spi.Lifelines;
import dev.highlander.spi.Listen;
import dev.highlander.spi.MessageBoard;
import dev.highlander.time.Time;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The part of a lock service that uses {@link Lifelines}. It queues what it is told and what it sends. */
final class Watching implements Lifelines.Watcher, AutoCloseable {
    final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    final BlockingQueue<String> sent = new LinkedBlockingQueue<>();
    final Conditions conditions = new Conditions(Condition.ready());
    final MessageBoard messages = new MessageBoard(sent::add, () -> {});
    final Lifelines lifelines;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();

    Watching(String node, Listen listen, Lease lease) {
        lifelines = Lifelines.open(listen, Node.named(node), lease, Time.system(), conditions, messages, thread, this);
    }

    String next() throws InterruptedException {
        return told.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    String problem() {
        return conditions.present().problem().map(Object::toString).orElse("");
    }

    @Override
    public void dead(String announcement) {
        told.add("dead " + announcement);
    }

    @Override
    public void look() {
        told.add("look");
    }

    @Override
    public void close() {
        lifelines.close();
        thread.shutdown();
    }
}
