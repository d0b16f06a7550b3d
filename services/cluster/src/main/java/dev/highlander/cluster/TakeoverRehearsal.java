package dev.highlander.cluster;

import dev.highlander.cluster.ClusterMessage.Who;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.Claimants;
import dev.highlander.spi.Moment;
import dev.highlander.spi.Trust;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets one member take over a key from another one, without a network. A JVM loads and links code when it first runs. Without
 * the rehearsal, that would happen during the first takeover, while no node runs the child.
 */
final class TakeoverRehearsal {
    private static final AtomicBoolean DONE = new AtomicBoolean();
    private static final String NAME = "highlander-rehearsal";
    /** Delays the {@link ExclusionRehearsal} until most applications have started and most nodes have joined. */
    private static final long DELAY_NANOS = 3_000_000_000L;
    /** Each kind of takeover runs once. Repeating them until the JIT compiles the code would make each start more expensive. */
    private static final int TIMES = 2;

    /** The two members have exchanged all their messages after this many rounds. */
    private static final int ROUNDS = 5;

    private static final ClusterSettings SETTINGS = new ClusterSettings(Lease.DEFAULT, 0, 0);
    private static final ClusterKey KEY = ClusterKey.of(Key.number(1), Namespace.DEFAULT);
    private static final Peer FIRST = new Peer(0, 1);
    private static final Peer SECOND = new Peer(0, 2);

    private final Time time;
    private final Claimant claimant = new Claimant() {
        @Override
        public void granted(Hold hold) {}

        @Override
        public void startable(Hold hold) {
            hold.release();
        }

        @Override
        public void lost(Hold hold, Loss why) {}
    };

    TakeoverRehearsal(Time time) {
        this.time = time;
    }

    /** Runs once in a JVM, on a thread of its own, and not with the clocks of a test. */
    static void once(Time time) {
        if (time == Time.system() && !DONE.getAndSet(true)) {
            time.fork(NAME, () -> {
                try {
                    TakeoverRehearsal rehearsal = new TakeoverRehearsal(time);
                    rehearsal.run();
                    var unused = rehearsal.grant();
                    LockSupport.parkNanos(DELAY_NANOS);
                    ExclusionRehearsal.run();
                } catch (Exception | OutOfMemoryError | LinkageError e) {
                    // The application has ended meanwhile, or has no memory left, or has another version of JGroups.
                    // Nothing depends on the rehearsal.
                }
            });
        }
    }

    /** Returns the number of takeovers. */
    int run() {
        int times = 0;
        for (int i = 0; i < TIMES; i++) {
            times += takeOver(i % 2 == 0) ? 1 : 0;
        }
        return times;
    }

    /** Grants a key to a claimant that releases it. Returns at once, with a future that completes after the release. */
    CompletableFuture<Long> grant() {
        Agenda agenda = time.agenda(NAME);
        CompletableFuture<Long> released = new CompletableFuture<>();
        Claimants claimants = new Claimants(agenda, agenda, claim -> agenda.close(), released::complete);
        Claim claim = claimants.claim(
                Key.number(1),
                claimant,
                number -> claimants.granted(number, 1, 1, new Trust(now(), Lease.DEFAULT, time), time.nanos()));
        return released.whenComplete((hold, never) -> claim.withdraw());
    }

    /** The first member gives the key back and leaves if {@code clean}, or else is excluded. */
    private boolean takeOver(boolean clean) {
        ClusterProtocol first = member("first");
        ClusterProtocol second = member("second");
        ClusterView both = new ClusterView(new ViewId(1, FIRST), List.of(FIRST, SECOND));
        List<Event> forFirst = List.of(new Event.Claimed(1, KEY), new Event.Installed(FIRST, both));
        List<Event> forSecond = new ArrayList<>(List.of(new Event.Claimed(1, KEY), new Event.Installed(SECOND, both)));
        boolean wasHeldByFirst = false;
        boolean isHeldBySecond = false;
        for (int i = 0; i < ROUNDS; i++) {
            List<Action> ofFirst = first.on(forFirst, now());
            forSecond.addAll(heard(ofFirst, FIRST));
            List<Action> ofSecond = second.on(forSecond, now());
            forSecond.clear();
            isHeldBySecond |= isGranted(ofSecond);
            forFirst = heard(ofSecond, SECOND);
            wasHeldByFirst |= isGranted(ofFirst);
            if (clean && isGranted(ofFirst)) {
                forFirst.addAll(List.of(new Event.Withdrawn(1), new Event.Released(1)));
            }
        }
        if (clean) {
            second.on(heard(first.on(List.of(new Event.Closed()), now()), FIRST), now());
        } else {
            ClusterView alone = new ClusterView(new ViewId(2, SECOND), List.of(SECOND));
            isHeldBySecond = isGranted(second.on(List.of(new Event.Installed(SECOND, alone)), now()));
        }
        return wasHeldByFirst && isHeldBySecond;
    }

    ClusterProtocol member(String name) {
        Who who = new Who(name, new UUID(0, 0), SETTINGS.lease().length().toMillis(), SETTINGS.quorum());
        return new ClusterProtocol(
                SETTINGS, who, ConflictResolver.oldestTerm(), time.nanos(), false, new PreviousTokens(false, true));
    }

    Moment now() {
        return Moment.now(time);
    }

    static boolean isGranted(List<Action> actions) {
        return actions.stream().anyMatch(Action.Granted.class::isInstance);
    }

    static List<Event> heard(List<Action> actions, Peer from) {
        List<Event> heard = new ArrayList<>();
        for (Action action : actions) {
            if (action instanceof Action.Send send) {
                byte[] bytes = WireFormat.write(send.message());
                try {
                    heard.add(new Event.Heard(from, WireFormat.read(bytes, 0, bytes.length)));
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
        return heard;
    }
}
