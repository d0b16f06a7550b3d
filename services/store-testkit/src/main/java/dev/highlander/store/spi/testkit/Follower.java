package dev.highlander.store.spi.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Follows a store as a node does, and keeps the view after each call. */
final class Follower implements Store.Viewer {
    private final Map<String, Item> view = new HashMap<>();
    private final BlockingQueue<Supplier<Map<String, Item>>> views = new LinkedBlockingQueue<>();
    private final Duration timeout;
    private boolean hasListed;

    Follower(Duration timeout) {
        this.timeout = timeout;
    }

    void follow(Store store) {
        try {
            while (true) {
                store.follow(this);
                Thread.sleep(100);
            }
        } catch (InterruptedException | RuntimeException e) {
            views.add(() -> {
                throw new AssertionError("The view has failed.", e);
            });
        }
    }

    @Override
    public synchronized void all(List<Item> items) {
        hasListed = true;
        view.clear();
        changed(items, List.of());
    }

    @Override
    public synchronized void changed(List<Item> items, List<String> deleted) {
        deleted.forEach(view::remove);
        items.forEach(item -> view.put(item.name(), item));
        Map<String, Item> copy = Map.copyOf(view);
        if (hasListed) { // a node ignores changes before the first list
            views.add(() -> copy);
        }
    }

    /** Passes each view to {@code isWanted}, and returns the first that it accepts. */
    Map<String, Item> await(String wanted, Predicate<Map<String, Item>> isWanted) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            var next = views.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            assertThat(next).as("a view with %s within %s", wanted, timeout).isNotNull();
            if (isWanted.test(next.get())) {
                return next.get();
            }
        }
    }

    Map<String, Item> first() throws InterruptedException {
        return await("all records", _ -> true);
    }
}
