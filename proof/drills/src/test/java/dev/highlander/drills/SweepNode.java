package dev.highlander.drills;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A node in this JVM, behind a relay of its own. */
final class SweepNode {
    final String name;
    final Relay relay;
    final Locks locks;
    final Highlander highlander;
    private final Copies copies;
    private final List<Singleton> singletons = new CopyOnWriteArrayList<>();
    private boolean hasClaimed;

    SweepNode(String name, SweepSetUp setUp, String database, Namespace namespace, Copies copies, Consumer<String> log)
            throws IOException {
        this.name = name;
        this.copies = copies;
        relay = new Relay(setUp.port(), setUp::format, line -> log.accept(name + ": " + line));
        locks = setUp.open(relay.port(), database, namespace, Node.named(name));
        var _ = locks.listen(condition -> log.accept(name + " is " + condition));
        // A halt would end the whole sweep. A child that stops too late shows as a second copy.
        highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT).withoutShutdownHook();
    }

    /** Claims all keys, unless it has done so before. */
    synchronized void claim() {
        if (!hasClaimed) {
            hasClaimed = true;
            Copies.KEYS.forEach(
                    key -> singletons.add(highlander.start(highlander.child(key, copies.recipe(key, name)))));
        }
    }

    /** Stops all singletons at once, as the end of a JVM does. */
    void stop(Executor threads) {
        CompletableFuture.allOf(singletons.stream()
                        .map(each -> CompletableFuture.runAsync(each::close, threads))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        locks.close();
    }

    /** Withdraws the claims that wait, so that the end of a trial causes no more handovers. */
    void withdraw() {
        singletons.stream().filter(each -> !each.isRunning()).forEach(Singleton::close);
    }

    void close() throws IOException {
        singletons.forEach(Singleton::close);
        locks.close();
        relay.close();
    }
}
