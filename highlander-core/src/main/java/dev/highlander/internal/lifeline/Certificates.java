package dev.highlander.internal.lifeline;

import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which runs of other processes are certainly dead. Events of connections and the time go in, actions come out.
 * It has no threads and no I/O. Times are in nanoseconds, of a clock that also counts suspended time.
 *
 * <p>A run is dead if a connection was refused at the literal address at which that run answered a challenge. The challenge
 * must have been sent at most a lease ago. A refusal counts because a listener closes only when its process ends.
 *
 * <p>In addition, the connection on which the run answered must have come to an orderly end, with no answer since. The kernel
 * of a dying process closes its connections. No third party can do that without knowing the TCP sequence numbers. If a
 * firewall begins to refuse, or another machine takes over the address, open connections end by a reset, if at all.
 *
 * <p>After the end of a connection, however it comes, the address is dialled again. A reset, a timeout, an unreachable
 * address, the answer of another run, or an address at which nobody has answered yet prove nothing.
 *
 * <p>If one run answers at an address, then another, then the first one again, the address belongs to several machines,
 * and is never used again. The same holds for a run that is announced at two addresses.
 *
 * <p>The deciding conditions are in {@link CertificateRules}.
 */
public class Certificates {
    /** The most runs that are watched. The death of any other run only costs a settle. */
    static final int LINES = 1024;
    /** The most addresses, runs of one address, and dead runs that are remembered. The oldest are forgotten first. */
    private static final int MEMORY = 4096;

    private static final long NEVER = Long.MAX_VALUE;

    /** A report of the runner. */
    public sealed interface Event {
        /** Replaces the runs that are watched. */
        record Watch(Set<Announcement> runs) implements Event {}

        /** A connection was made. {@code from} is the local end of it. */
        record Connected(long connection, InetSocketAddress from) implements Event {}

        @SuppressWarnings("ArrayRecordComponent")
        record Answered(long connection, byte[] answer) implements Event {}

        /** A connection has ended: {@code orderly} if the other side has closed it, otherwise by a reset. */
        record Ended(long connection, boolean orderly) implements Event {}

        record Refused(long connection) implements Event {}

        /** A connection could not be made or has failed, but was not refused. */
        record Failed(long connection) implements Event {}

        /** Time has passed. */
        record Tick() implements Event {}
    }

    /** An order to the runner. Connections have numbers that are never used again. */
    public sealed interface Action {
        /** Connects. The runner reports {@link Event.Connected}, {@link Event.Refused} or {@link Event.Failed}. */
        record Dial(long connection, ListenAddress to) implements Action {}

        @SuppressWarnings("ArrayRecordComponent")
        record Challenge(long connection, byte[] bytes) implements Action {}

        /** Closes the connection. The runner reports nothing more about it. */
        record HangUp(long connection) implements Action {}

        /** The run has answered for the first time, so its death would be known. This is only logged. */
        record Answers(RunId run) implements Action {}

        /** The run has hung up. It is probably dead and its keys free, but a hang-up proves nothing. */
        record HungUp(RunId run) implements Action {}

        /** The run's connection was reset, so its death can't be proven until it answers again. This is only logged. */
        record Reset(RunId run) implements Action {}

        /** The run is certainly dead. */
        record Certified(RunId run) implements Action {}
    }

    private enum State {
        WAITING,
        DIALLING,
        OPEN
    }

    private static final class Line {
        private final Announcement to;
        private State state = State.WAITING;
        private long connection = -1;
        private long wakeAt;
        private @Nullable InetSocketAddress from;
        private byte @Nullable [] challenge;
        private long askedAt;
        private boolean answered;
        private boolean answeredHere;
        private long answeredFrom;
        private boolean ended;
        private long again;

        Line(Announcement to, long now) {
            this.to = to;
            this.wakeAt = now;
        }
    }

    /** The runs that have answered at an address. */
    private static final class Address {
        private @Nullable RunId latest;
        private final Set<RunId> earlier = new LinkedHashSet<>();
        private boolean ambiguous;
    }

    private final CertificateRules rules;
    private final long lease;
    private final Supplier<byte[]> nonces;
    private final Map<RunId, Line> lines = new LinkedHashMap<>();
    private final Map<Long, Line> connections = new LinkedHashMap<>();
    private final Map<ListenAddress, Address> addresses = new LinkedHashMap<>();
    private final Set<RunId> dead = new LinkedHashSet<>();
    private List<Action> actions = new ArrayList<>();
    private long lastConnection;

    /** {@code lease} is in nanoseconds; {@code nonces} gives random bytes that nobody can guess. */
    public Certificates(CertificateRules rules, long lease, Supplier<byte[]> nonces) {
        this.rules = rules;
        this.lease = lease;
        this.nonces = nonces;
    }

    public List<Action> on(Event event, long now) {
        actions = new ArrayList<>();
        if (event instanceof Event.Watch watch) {
            watch(watch.runs(), now);
        } else if (event instanceof Event.Connected made) {
            connected(made.connection(), made.from(), now);
        } else if (event instanceof Event.Answered answer) {
            answered(answer.connection(), answer.answer(), now);
        } else if (event instanceof Event.Ended end) {
            ended(end.connection(), end.orderly(), now);
        } else if (event instanceof Event.Refused refusal) {
            refused(refusal.connection(), now);
        } else if (event instanceof Event.Failed failure) {
            failed(failure.connection(), now);
        } else if (event instanceof Event.Tick) {
            at(now);
        }
        return actions;
    }

    private void watch(Set<Announcement> wanted, long now) {
        Set<RunId> once = new HashSet<>();
        Set<RunId> twice = new HashSet<>();
        wanted.forEach(one -> {
            if (!once.add(one.run())) {
                twice.add(one.run());
            }
        });
        for (Line line : List.copyOf(lines.values())) {
            if (!wanted.contains(line.to) || twice.contains(line.to.run())) {
                hangUp(line);
                lines.remove(line.to.run());
            }
        }
        for (Announcement one : wanted) {
            boolean isNew = !twice.contains(one.run()) && !lines.containsKey(one.run()) && !dead.contains(one.run());
            if (isNew && lines.size() < LINES && (addresses.containsKey(one.at()) || makeRoomForAddress())) {
                lines.put(one.run(), new Line(one, now));
                addresses.computeIfAbsent(one.at(), at -> new Address());
            }
        }
        at(now);
    }

    /** Returns whether there is room. An address that is watched, or belongs to several machines, is never forgotten. */
    private boolean makeRoomForAddress() {
        if (addresses.size() >= MEMORY) {
            Set<ListenAddress> watched =
                    lines.values().stream().map(line -> line.to.at()).collect(Collectors.toSet());
            addresses.entrySet().stream()
                    .filter(known -> !known.getValue().ambiguous && !watched.contains(known.getKey()))
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .ifPresent(addresses::remove);
        }
        return addresses.size() < MEMORY;
    }

    private static void remember(Set<RunId> runs, RunId run) {
        runs.add(run);
        if (runs.size() > MEMORY) {
            runs.remove(runs.iterator().next());
        }
    }

    public boolean isCertified(RunId run) {
        return dead.contains(run);
    }

    /** The runs that have answered within the last lease. Their deaths would be known. */
    Set<RunId> answering(long now) {
        return lines.values().stream()
                .filter(line -> line.answered && now - line.answeredFrom <= lease)
                .map(line -> line.to.run())
                .collect(Collectors.toSet());
    }

    /** Dials, challenges and gives up connections whose time has come. */
    private void at(long now) {
        for (Line line : lines.values()) {
            if (now < line.wakeAt) {
                continue;
            }
            switch (line.state) {
                case WAITING -> dial(line, now);
                case DIALLING -> failed(line, now);
                case OPEN -> {
                    if (line.challenge == null) {
                        challenge(line, now);
                    } else {
                        failed(line, now); // no answer came within a lease, and a later one would not count
                    }
                }
            }
        }
    }

    /** The time at which {@link Event.Tick} is due if nothing happens before. */
    public long wakeAt() {
        return lines.values().stream().mapToLong(line -> line.wakeAt).min().orElse(NEVER);
    }

    private void dial(Line line, long now) {
        hangUp(line);
        line.connection = ++lastConnection;
        connections.put(line.connection, line);
        line.state = State.DIALLING;
        line.wakeAt = now + lease;
        actions.add(new Action.Dial(line.connection, line.to.at()));
    }

    private void challenge(Line line, long now) {
        byte[] challenge = LifelineProof.challenge(nonces.get());
        line.challenge = challenge;
        line.askedAt = now;
        line.wakeAt = now + lease;
        actions.add(new Action.Challenge(line.connection, challenge));
    }

    private void hangUp(Line line) {
        if (line.connection >= 0) {
            actions.add(new Action.HangUp(line.connection));
            over(line);
        }
    }

    private void over(Line line) {
        connections.remove(line.connection);
        line.connection = -1;
        line.challenge = null;
        line.answeredHere = false;
        line.state = State.WAITING;
    }

    private void failed(Line line, long now) {
        hangUp(line);
        line.wakeAt = now + lease / 5;
    }

    private void connected(long connection, InetSocketAddress from, long now) {
        Line line = connections.get(connection);
        if (line != null && line.state == State.DIALLING) {
            line.state = State.OPEN;
            line.from = from;
            challenge(line, now);
        }
    }

    private void answered(long connection, byte[] answer, long now) {
        Line line = connections.get(connection);
        if (line == null || line.challenge == null || line.from == null) {
            return;
        }
        byte[] expected =
                LifelineProof.answer(line.to.run(), LifelineProof.socket(line.to.at()), line.from, line.challenge);
        line.challenge = null;
        if (MessageDigest.isEqual(expected, answer)) {
            answers(line);
            line.wakeAt = line.askedAt + lease / 5;
        } else {
            line.answered = false; // another process has the address, or a proxy is in between
            failed(line, now);
        }
    }

    private void answers(Line line) {
        Address address = addresses.computeIfAbsent(line.to.at(), at -> new Address());
        RunId run = line.to.run();
        if (!run.equals(address.latest)) {
            address.ambiguous |= address.earlier.contains(run);
            if (address.latest != null) {
                remember(address.earlier, address.latest);
            }
            address.latest = run;
        }
        if (!line.answered) {
            actions.add(new Action.Answers(run));
        }
        line.answered = true;
        line.answeredHere = true;
        line.answeredFrom = line.askedAt;
        line.ended = false;
        line.again = Math.max(1, lease / 10_000);
    }

    private void ended(long connection, boolean orderly, long now) {
        Line line = connections.get(connection);
        if (line != null) {
            boolean wasOpen = line.answeredHere;
            over(line);
            if (wasOpen) {
                line.ended = rules.isHangUp(orderly);
                line.wakeAt = now;
                actions.add(line.ended ? new Action.HungUp(line.to.run()) : new Action.Reset(line.to.run()));
            } else {
                line.wakeAt = now + pauseOf(line);
            }
            at(now);
        }
    }

    /**
     * The pause before the next dial, which is short if the process seems to be dying. The kernel of a dying process closes
     * its connections before its listeners, and resets new connections that arrive in between.
     */
    private long pauseOf(Line line) {
        if (!line.ended) {
            return lease / 5;
        }
        long pause = line.again;
        line.again = Math.min(2 * line.again, lease / 5);
        return pause;
    }

    private void refused(long connection, long now) {
        Line line = connections.get(connection);
        if (line == null || line.state != State.DIALLING) {
            return;
        }
        over(line);
        line.wakeAt = now + lease / 5;
        Address address = addresses.get(line.to.at());
        boolean alone = address != null && !address.ambiguous && line.to.run().equals(address.latest);
        if (rules.provesDeath(line.answered && alone, now - line.answeredFrom, lease, line.ended)) {
            remember(dead, line.to.run());
            lines.remove(line.to.run());
            actions.add(new Action.Certified(line.to.run()));
        }
    }

    private void failed(long connection, long now) {
        Line line = connections.get(connection);
        if (line != null) {
            over(line);
            line.wakeAt = now + pauseOf(line);
        }
    }
}
