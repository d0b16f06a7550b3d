package dev.highlander;

import dev.highlander.lock.Bounds;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Holder;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Node;
import dev.highlander.lock.Subscription;
import dev.highlander.spi.MessageBoard;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A lock service for several nodes in virtual time. Of all who claim a free key, the same node always wins, as if it were nearest to the
 * server. Everything is done by the thread that turns the clock.
 */
final class SharedLocks {
    private static final long MESSAGE_NANOS = 5_000_000L;
    /** A message that was sent before a release arrives before the key is granted again. */
    private static final long RELEASE_NANOS = 6_000_000L;

    private static final long SETTLE_NANOS = 10_000_000_000L;

    private final ManualTime time;
    private final Agenda server;
    private final Map<String, OneNode> nodes = new LinkedHashMap<>();
    private final Map<String, OneNode> cutOff = new HashMap<>();
    private final Map<Key, OneHold> holds = new HashMap<>();
    /** Since when the keys that were held can be granted again. */
    private final Map<Key, Long> freeSince = new HashMap<>();
    /** The keys whose last child may still run. */
    private final Set<Key> unsettled = new HashSet<>();
    /** How long each key was free before it was granted again, in the order of grants. */
    final List<Duration> waits = new ArrayList<>();

    /** The takeover that the nodes are promised. */
    Bounds bounds = Bounds.NONE;

    /** Whether an outage has interrupted all holds. */
    boolean isInterrupted;

    /** Whether a text is lost. */
    Predicate<String> loses = text -> false;

    /** Has the records of jobs that all nodes share, and their switches. */
    final FakeLocks store;

    /** Why the nodes with these names can't use the records. */
    final Map<String, Condition.Problem> denials = new HashMap<>();

    private final Map<Key, Long> lastStarted = new HashMap<>();
    private long lastToken;

    SharedLocks(ManualTime time) {
        this.time = time;
        this.store = FakeLocks.withoutLease(time);
        this.server = time.agenda("server of the locks");
    }

    Locks open(String node) {
        OneNode opened = new OneNode(node);
        nodes.put(node, opened);
        return opened;
    }

    /** The process dies. What it had is free, and nobody is told. */
    void kill(String node) {
        OneNode dead = nodes.remove(node);
        dead.claims.clear();
        List.copyOf(holds.values()).stream().filter(hold -> hold.of == dead).forEach(this::free);
    }

    /** The node loses its keys, and neither gets keys nor texts until it {@linkplain #reconnect reconnects}. */
    void cutOff(String node) {
        OneNode away = nodes.remove(node);
        cutOff.put(node, away);
        for (OneHold hold : List.copyOf(holds.values())) {
            if (hold.of == away) {
                free(hold);
                away.claims.add(hold.claim);
                away.agenda.execute(() -> hold.claim.claimant.lost(hold, Loss.DISCONNECTED));
            }
        }
    }

    /** From now on, the node is the last one to get a free key. */
    void reconnect(String node) {
        OneNode back = cutOff.remove(node);
        nodes.put(node, back);
        List.copyOf(back.claims).forEach(claim -> grant(claim.key));
    }

    /** The names of the nodes that would take {@code key} if it came free. */
    List<String> claimants(Key key) {
        return nodes.values().stream()
                .filter(node -> node.claims.stream().anyMatch(claim -> claim.key.equals(key)))
                .map(node -> node.node.name())
                .toList();
    }

    private void free(OneHold hold) {
        if (holds.remove(hold.key(), hold)) {
            if (!hold.claim.isWithdrawn && hold.of.isAlive()) {
                hold.of.claims.add(hold.claim);
            }
            if (hold.isStartable && !hold.of.isAlive()) {
                unsettled.add(hold.key());
            }
            long at = time.nanos() + RELEASE_NANOS;
            freeSince.put(hold.key(), at);
            server.at(at, () -> grant(hold.key()));
        }
    }

    private void grant(Key key) {
        Long since = freeSince.getOrDefault(key, 0L);
        if (holds.containsKey(key) || time.nanos() < since) {
            return;
        }
        for (OneNode node : nodes.values()) {
            for (OneClaim claim : List.copyOf(node.claims)) {
                if (claim.key.equals(key)) {
                    node.claims.remove(claim);
                    OneHold hold = new OneHold(node, claim, ++lastToken);
                    holds.put(key, hold);
                    if (since > 0) {
                        waits.add(Duration.ofNanos(time.nanos() - since));
                    }
                    node.agenda.execute(() -> claim.claimant.granted(hold));
                    server.at(time.nanos() + (unsettled.contains(key) ? SETTLE_NANOS : 0), () -> start(hold));
                    return;
                }
            }
        }
    }

    private void start(OneHold hold) {
        if (holds.get(hold.key()) == hold) {
            hold.isStartable = true;
            Long before = lastStarted.put(hold.key(), hold.token);
            hold.previous = before == null ? OptionalLong.empty() : OptionalLong.of(before);
            unsettled.remove(hold.key());
            hold.of.agenda.execute(() -> hold.claim.claimant.startable(hold));
        }
    }

    private final class OneNode implements Locks {
        private final Node node;
        private final Agenda agenda;
        private final List<OneClaim> claims = new ArrayList<>();
        private final MessageBoard board = new MessageBoard(this::send);

        OneNode(String name) {
            node = Node.named(name);
            agenda = time.agenda("shared-locks " + name);
        }

        private boolean isAlive() {
            return nodes.get(node.name()) == this;
        }

        private void send(String text) {
            if (!isAlive()) {
                return;
            }
            for (OneNode each : nodes.values()) {
                if (!loses.test(text)) {
                    each.agenda.at(time.nanos() + MESSAGE_NANOS, () -> each.board.arrived(text));
                }
            }
        }

        @Override
        public Claim claim(Key key, Claimant claimant) {
            OneClaim claim = new OneClaim(this, key, claimant);
            if (isAlive()) {
                claims.add(claim);
                grant(key);
            }
            return claim;
        }

        @Override
        public CompletionStage<Optional<Holder>> holder(Key key) {
            return CompletableFuture.completedStage(Optional.ofNullable(holds.get(key))
                    .map(hold -> new Holder(
                            hold.of.node.name(), Optional.empty(), OptionalLong.of(hold.token), Optional.empty())));
        }

        @Override
        public Guarantee guarantee() {
            return new Guarantee(true, true, Optional.empty(), bounds);
        }

        @Override
        public Condition condition() {
            return Condition.ready();
        }

        @Override
        public Subscription listen(Consumer<Condition> listener) {
            return () -> {};
        }

        @Override
        public Optional<Messages> messages() {
            return Optional.of(board);
        }

        @Override
        public JobRecords jobRecords() {
            Condition.Problem denial = denials.get(node.name());
            return denial == null ? store.jobRecords() : JobRecords.none(denial);
        }

        @Override
        public Node node() {
            return node;
        }

        @Override
        public Time time() {
            return time;
        }

        @Override
        public void close() {
            nodes.remove(node.name(), this);
        }
    }

    private static final class OneClaim implements Claim {
        private final OneNode of;
        private final Key key;
        private final Claimant claimant;
        private boolean isWithdrawn;

        OneClaim(OneNode of, Key key, Claimant claimant) {
            this.of = of;
            this.key = key;
            this.claimant = claimant;
        }

        @Override
        public void withdraw() {
            isWithdrawn = true;
            of.claims.remove(this);
        }
    }

    private final class OneHold implements Hold {
        private final OneNode of;
        private final OneClaim claim;
        private final long token;
        private OptionalLong previous = OptionalLong.empty();
        private boolean isStartable;

        OneHold(OneNode of, OneClaim claim, long token) {
            this.of = of;
            this.claim = claim;
            this.token = token;
        }

        @Override
        public Key key() {
            return claim.key;
        }

        @Override
        public long token() {
            return token;
        }

        @Override
        public OptionalLong previousToken() {
            return previous;
        }

        @Override
        public long startNotBefore() {
            return 0;
        }

        @Override
        public long deadBy() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isInterrupted() {
            return isInterrupted;
        }

        @Override
        public void release() {
            free(this);
        }
    }
}
