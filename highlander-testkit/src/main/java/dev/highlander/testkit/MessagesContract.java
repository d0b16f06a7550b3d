package dev.highlander.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.LocksContract.Ability;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The part of {@link LocksContract} that tests messages, and the requests that they carry. */
abstract class MessagesContract extends NotesContract {
    /** Skipped for a service without messages. */
    @Test
    void messages_reach_every_node_of_the_namespace_in_order_and_no_other() throws Exception {
        Locks a = open("a");
        needs(Ability.MESSAGES, a.messages().isPresent(), "this service has no messages");
        Locks b = open("b");
        Locks elsewhere = openInAnotherNamespace("elsewhere");
        List<Locks> all = List.of(a, b, elsewhere);
        List<BlockingQueue<String>> heard = new ArrayList<>();
        for (Locks each : all) {
            awaitReady(each);
            BlockingQueue<String> texts = new LinkedBlockingQueue<>();
            each.messages().orElseThrow().listen(texts::add);
            heard.add(texts);
        }
        awaitHello(a, heard.get(1));
        awaitHello(b, heard.get(0));
        awaitHello(elsewhere, heard.get(2));
        List<String> said = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            said.add(i + " from a; %41+~" + "x".repeat(i == 7 ? 3000 : 0));
        }

        said.forEach(text -> a.messages().orElseThrow().send(text));
        b.messages().orElseThrow().send("last");

        for (BlockingQueue<String> texts : heard.subList(0, 2)) {
            List<String> came = new ArrayList<>();
            while (came.size() <= said.size()) {
                String next = texts.poll(patience().toNanos(), TimeUnit.NANOSECONDS);
                assertThat(next).as("a text after %s", came).isNotNull();
                if (!next.startsWith("hello ")) {
                    came.add(next);
                }
            }
            assertThat(came).contains("last");
            came.remove("last");
            assertThat(came).isEqualTo(said);
        }
        elsewhere.messages().orElseThrow().send("own");
        assertThat(heard.get(2).poll(patience().toNanos(), TimeUnit.NANOSECONDS))
                .isEqualTo("own");
    }

    /** Sends hellos until one arrives, because the first messages may be lost. Then sends a last hello and waits for it. */
    private void awaitHello(Locks from, BlockingQueue<String> heard) throws InterruptedException {
        Messages messages = from.messages().orElseThrow();
        String hello = "hello from " + from.node().name();
        String came = null;
        for (long end = System.nanoTime() + patience().toNanos(); came == null && System.nanoTime() < end; ) {
            messages.send(hello);
            do {
                came = heard.poll(patience().toNanos() / 100, TimeUnit.NANOSECONDS);
            } while (came != null && !came.equals(hello));
        }
        messages.send(hello + " at last");
        while (!(hello + " at last").equals(came)) {
            came = heard.poll(patience().toNanos(), TimeUnit.NANOSECONDS);
            assertThat(came).as("the last " + hello).isNotNull();
        }
    }

    @Test
    void a_text_that_is_too_long_or_not_plain_is_refused() throws Exception {
        Locks a = open("a");
        needs(Ability.MESSAGES, a.messages().isPresent(), "this service has no messages");
        Messages messages = a.messages().orElseThrow();

        for (String text : List.of("", "x".repeat(Messages.MAX_LENGTH + 1), "caf\u00e9", "two\nlines")) {
            assertThatThrownBy(() -> messages.send(text)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    /** Returns a Highlander that accepts any lease. */
    private static Highlander with(Locks locks) {
        return Highlander.with(locks).whenStuck(WhenStuck.REPORT).withoutShutdownHook();
    }

    /** Skipped for a service without messages. */
    @Test
    void a_singleton_moves_to_the_node_that_is_named() throws Exception {
        Locks a = open("a");
        needs(Ability.MESSAGES, a.messages().isPresent(), "this service has no messages");
        Locks b = open("b");
        Key key = key("moved");
        ChildSpec child = ChildSpec.service("moved", () -> () -> {});
        try (Singleton first = with(a).start(key, child)) {
            assertThat(first.awaitRunning(patience())).isTrue();
            try (Singleton second = with(b).start(key, child)) {
                Receipt moved = moved(with(a), Request.move(key, b.node().name()));

                assertThat(moved.outcome()).as("%s", moved).isEqualTo(Receipt.Outcome.DONE);
                assertThat(second.awaitRunning(patience())).isTrue();
                assertThat(first.isRunning()).isFalse();
            }
        }
    }

    /** Skipped for a service without messages. The drain outlasts the process where the service keeps notes. */
    @Test
    void a_drained_node_takes_nothing_until_it_is_undrained() throws Exception {
        Locks a = open("drained");
        needs(Ability.MESSAGES, a.messages().isPresent(), "this service has no messages");
        Locks b = open("b");
        Highlander operator = with(b);
        Key key = key("moved");
        ChildSpec child = ChildSpec.service("moved", () -> () -> {});
        try (Singleton first = with(a).start(key, child)) {
            assertThat(first.awaitRunning(patience())).isTrue();
            Receipt drain =
                    obeyed(() -> operator.request(Request.drain("drained").force()));
            assertThat(drain.lasting()).isEqualTo(a.notes().isPresent());
            assertThat(first.state()).isEqualTo(State.STANDBY);
            assertThat(first.standstill()).isPresent();
        }
        if (a.notes().isPresent()) {
            a.close();
            a = open("drained");
        }
        Queue<Transition> changes = new ConcurrentLinkedQueue<>();
        Highlander again = with(a).listener(changes::add);
        try (Singleton first = again.start(key, child)) {
            if (a.notes().isPresent()) {
                BlockingQueue<Map<String, String>> notes = new LinkedBlockingQueue<>();
                Subscription _ = a.notes().get().listen(notes::add);
                assertThat(notes.poll(patience().toMillis(), TimeUnit.MILLISECONDS))
                        .hasSize(1);
                assertThat(first.standstill()).isPresent();
                try (Singleton second = operator.start(key, child)) {
                    assertThat(second.awaitRunning(patience())).isTrue();
                }
                assertThat(changes).isEmpty();
            }

            obeyed(() -> operator.request(Request.undrain("drained").force()));
            assertThat(first.awaitRunning(patience())).isTrue();
            assertThat(first.standstill()).isEmpty();
        }
    }

    /**
     * Skipped for a service without messages, and for one that serves one machine. A message may get lost or be late, so this
     * stops one node after another until the keys go where they should.
     */
    @Test
    @Tag("thorough") // it takes some seconds
    void the_keys_of_a_node_that_stops_go_to_the_node_that_has_fewest() throws Exception {
        Locks a = open("a");
        needs(Ability.MESSAGES, a.messages().isPresent(), "this service has no messages");
        Assumptions.assumeTrue(a.guarantee().lease().isPresent(), "this service is for one machine");
        BlockingQueue<Transition> changes = new LinkedBlockingQueue<>();
        Highlander first = with(a).listener(changes::add);
        Highlander second = with(open("b")).listener(changes::add);
        Highlander third = with(open("c")).listener(changes::add);
        Deque<Highlander> nodes = new ArrayDeque<>(List.of(first, second, third)); // the last one has no key
        BlockingQueue<String> texts = new LinkedBlockingQueue<>();
        Subscription listening = a.messages().orElseThrow().listen(texts::add);
        List<Key> some = IntStream.range(0, 8).mapToObj(i -> key("some-" + i)).toList();
        List<Key> others =
                IntStream.range(0, 8).mapToObj(i -> key("other-" + i)).toList();
        try {
            startAll(first, some);
            startAll(second, others);
            awaitRunning(nodes, 16, changes);
            startAll(first, others);
            startAll(second, some);
            startAll(third, some);
            startAll(third, others);
            long end = System.nanoTime() + 3 * patience().toNanos();
            boolean isSpread = false;
            while (!isSpread) {
                assertThat(System.nanoTime()).as("time to spread").isLessThan(end);
                awaitAnswers(3, texts);
                Highlander full = nodes.remove();
                long moved = running(full);
                full.singletons().forEach(Singleton::close);
                awaitRunning(nodes, 16, changes);
                texts.clear();
                isSpread = moved == 8 && nodes.stream().allMatch(node -> running(node) == 8);
                startAll(full, some);
                startAll(full, others);
                nodes.add(full);
            }
        } finally {
            listening.close();
            nodes.forEach(node -> node.singletons().forEach(Singleton::close));
        }
    }

    /**
     * Waits until each node has reported its number of singletons since the latest question. Also ends when all nodes
     * are silent, because an answer may get lost or arrive before its question.
     */
    private static void awaitAnswers(int nodes, BlockingQueue<String> texts) throws InterruptedException {
        Set<String> speakers = new HashSet<>();
        while (speakers.size() < nodes) {
            String text = texts.poll(5, TimeUnit.SECONDS);
            if (text == null) {
                return;
            }
            String[] words = text.split("[ ;]", -1);
            if (words[0].equals("has")) {
                if (words[4].equals("ask")) {
                    speakers.clear();
                }
                speakers.add(words[1]);
            }
        }
    }

    private static void startAll(Highlander node, List<Key> keys) {
        keys.forEach(key -> node.start(key, ChildSpec.service("spread", () -> () -> {})));
    }

    private static long running(Highlander node) {
        return node.singletons().stream().filter(Singleton::isRunning).count();
    }

    private void awaitRunning(Collection<Highlander> nodes, long wanted, BlockingQueue<Transition> changes)
            throws InterruptedException {
        while (nodes.stream().mapToLong(MessagesContract::running).sum() < wanted) {
            assertThat(changes.poll(patience().toNanos(), TimeUnit.NANOSECONDS))
                    .as("another start")
                    .isNotNull();
        }
    }

    /** Asks again while the target is not connected yet, or the asker is too busy to hear its own message. */
    private Receipt moved(Highlander asker, Request move) throws InterruptedException {
        long end = System.nanoTime() + patience().toNanos();
        while (System.nanoTime() < end) {
            try {
                Receipt receipt = asker.request(move);
                if (receipt.outcome() != Receipt.Outcome.NOT_DONE) {
                    return receipt;
                }
            } catch (LocksUnavailableException _) {
                // If this lasts, the last attempt reports it.
            }
        }
        return asker.request(move);
    }

    /** Asks again while a node is so new or so busy that it has not answered. */
    private Receipt obeyed(Callable<Receipt> request) throws Exception {
        long end = System.nanoTime() + patience().toNanos();
        Receipt last = request.call();
        while (last.nodes().isEmpty() && System.nanoTime() < end) {
            last = request.call();
        }
        assertThat(last.nodes()).isNotEmpty();
        assertThat(last.busy()).isEmpty();
        return last;
    }
}
