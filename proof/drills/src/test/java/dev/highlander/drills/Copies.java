package dev.highlander.drills;

import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The children of one trial of the sweep. They share a JVM, so no overlap is too short to be seen. */
final class Copies {
    static final List<String> KEYS =
            IntStream.rangeClosed(1, 30).mapToObj(i -> "key-" + i).toList();

    record Copy(String key, String node, long since) {}

    private final List<Copy> running = new ArrayList<>();
    private final List<String> overlaps = new ArrayList<>();
    private final Consumer<String> log;

    Copies(Consumer<String> log) {
        this.log = log;
    }

    /** The children have no threads: a busy JVM takes seconds to start those of many trials. */
    TermStart recipe(String key, String node) {
        return new TermStart() {
            @Override
            public Child start(Term term) {
                return begin(new Copy(key, node, MachineClock.nanos()));
            }

            @Override
            public boolean isPrompt() {
                return true;
            }
        };
    }

    private synchronized Child begin(Copy copy) {
        log.accept(copy.node() + " starts " + copy.key());
        running.stream()
                .filter(other -> other.key().equals(copy.key()))
                .forEach(other -> overlaps.add(copy.key() + " on " + other.node() + " and " + copy.node()));
        running.add(copy);
        CompletableFuture<Exit> ended = new CompletableFuture<>();
        return new Child() {
            @Override
            public CompletionStage<Exit> ended() {
                return ended;
            }

            @Override
            public void stop(StopReason why, long killBy) {
                kill(why);
            }

            @Override
            public void kill(StopReason why) {
                end(copy, why);
                ended.complete(Exit.stopped());
            }

            @Override
            public boolean isPrompt() {
                return true;
            }
        };
    }

    private synchronized void end(Copy copy, StopReason why) {
        log.accept(copy.node() + " stops " + copy.key() + ": " + why);
        running.remove(copy);
    }

    synchronized List<Copy> running() {
        return List.copyOf(running);
    }

    synchronized List<String> overlaps() {
        return List.copyOf(overlaps);
    }
}
