package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.protocol.SimOptions.Beyond;
import dev.highlander.postgres.internal.protocol.SimOptions.Mistake;
import dev.highlander.postgres.internal.protocol.SimPacket.Mishap;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.postgres.internal.session.LedgerAdmission.LedgerAccess;
import dev.highlander.postgres.internal.session.SessionConnection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A server as far as locks and notifications go: sessions with the numbers of backends, which are used again; advisory
 * locks, which stack; notifications in the order of commits, delivered late; statements as one step, of which some wait for
 * standbys; idle timeouts by a clock that somebody may set. It may end any session at any time, go down with or without an order, and be replaced by a
 * standby that has not heard of its latest transactions.
 */
final class SimServer {
    static final Namespace NAMESPACE = Namespace.DEFAULT;

    private static final LedgerTable TABLE = new LedgerTable("sim", "ledger");

    /** With less room, a check says that there is none. */
    private static final double CROWDED = 0.3;
    /** With less room, a check can't send its message. */
    private static final double FULL = 0.1;
    /** The part of the world's chances that decides the room. The lower ones belong to nodes. */
    private static final int ROOM = 100;

    /** Who looks on. */
    interface Watcher {
        /** A statement was done; what is to become of its reply. */
        Mishap executed(Backend session, Request request);

        /** A term was announced. */
        void announced(Backend session, Request.LockAndToken term);

        /** A lock was given back, or said to be clean. */
        void givenBack(Backend session, LockId lock);

        /** A session has taken a lock that it held already. */
        void takenTwice(Backend session, LockId lock);
    }

    /** The server that is in charge: what a promotion replaces. */
    private static final class Primary {
        private final Lineage lineage;
        private final Map<Integer, Backend> sessions = new TreeMap<>();
        private final Map<LockId, Backend> owners = new HashMap<>();
        private SimLedger ledger;
        private long lastTransaction;
        private long flushed;

        Primary(Lineage lineage, long lastTransaction, SimLedger ledger) {
            this.lineage = lineage;
            this.ledger = ledger;
            this.lastTransaction = lastTransaction;
            this.flushed = lastTransaction;
        }

        void flush(long transaction) {
            flushed = Math.max(flushed, Math.min(transaction, lastTransaction));
        }
    }

    private enum Phase {
        UP,
        DOWN,
        STANDBY
    }

    private final SimWorld world;
    private final SimWeather weather;
    private final SimChance chance;
    private final Lease lease;
    private final SimOptions options;
    private Watcher watcher;
    private Primary primary = new Primary(new Lineage(1, 1), 0, new SimLedger());
    private Phase phase = Phase.UP;
    private long upAt;
    private long standbysBackAt;
    private long clockAhead;
    private long connections;

    SimServer(SimWorld world, SimWeather weather, Lease lease, SimOptions options) {
        this.world = world;
        this.weather = weather;
        this.chance = world.chances("server", 0);
        this.lease = lease;
        this.options = options;
    }

    void watchedBy(Watcher who) {
        watcher = who;
    }

    /** One session. */
    final class Backend {
        private final Primary home;
        private final int pid;
        private final String node;
        private final SimMember member;
        private final Consumer<SimPacket> toNode;
        private final SimChance own;
        private final Map<LockId, Integer> locks = new LinkedHashMap<>();
        private final ArrayDeque<SessionConnection.Notification> undelivered = new ArrayDeque<>();
        private Mishap next = Mishap.NONE;
        private long marks;
        /** The token that its node has asked for in advance, or 0. */
        private long spareToken;

        private boolean alive = true;
        /** It is in a statement that waits for the standbys, and would not see that its node leaves. */
        private boolean waits;

        private boolean left;
        private boolean isSeen = true;
        private boolean listening;
        private boolean waking;
        private long idleSince = clock();
        private long lastRequestAt = world.now();

        private Backend(Primary home, int pid, String node, SimMember member, Consumer<SimPacket> toNode) {
            this.home = home;
            this.pid = pid;
            this.node = node;
            this.member = member;
            this.toNode = toNode;
            this.own = world.chances("session " + node, ++connections);
        }

        /** Executes a statement, sent at {@code asked}; one of a node that has hung up since is executed all the same. */
        void execute(Request request, long asked) {
            if (!alive) {
                return;
            }
            if (world.now() < standbysBackAt
                    && (request instanceof Request.IssueTokens || request instanceof Request.Open)) {
                waits = true;
                world.at(standbysBackAt, () -> {
                    waits = false;
                    execute(request, asked);
                    if (left) {
                        leave();
                    }
                });
                return;
            }
            idleSince = clock();
            lastRequestAt = world.now();
            boolean halfway = next == Mishap.ERROR && own.chance(0.5);
            Reply reply = answer(request, halfway);
            boolean survives = reply instanceof Reply.NotNow || (halfway && request instanceof Request.Clean);
            Mishap mishap = survives && own.chance(0.5) ? Mishap.NONE : next;
            if (world.isTracing() && !(request instanceof Request.Beat)) {
                world.say(
                        "server",
                        node + "/" + pid + " " + SimText.of(request) + " -> "
                                + (mishap == Mishap.NONE ? SimText.of(reply) : mishap));
            }
            Mishap worse = watcher.executed(this, request);
            next = Mishap.NONE;
            boolean told = !(request instanceof Request.Beat beat && beat.says() == Request.Says.NOTHING)
                    && !(reply instanceof Reply.Acquired got && got.locks().isEmpty());
            toNode.accept(SimPacket.reply(
                    told ? takeUndelivered() : List.of(), reply, worse == Mishap.NONE ? mishap : worse, asked));
        }

        private Reply answer(Request request, boolean halfway) {
            if (request instanceof Request.Try attempt) {
                Set<LockId> got = new LinkedHashSet<>();
                for (LockId lock : attempt.locks()) {
                    if (lock(lock)) {
                        got.add(lock);
                    }
                    if (halfway) {
                        break; // the locks that it took it keeps
                    }
                }
                if (!got.isEmpty()) {
                    commit("mark " + ++marks);
                } else if (!member.ledger() && world.now() >= standbysBackAt && own.chance(0.5)) {
                    spareToken = tokenOf(written());
                }
                return new Reply.Acquired(got, true, marks);
            }
            if (halfway && request instanceof Request.Clean) { // rolled back, but an unlock is not
                request.locks().forEach(this::unlock);
                return new Reply.Applied(Set.copyOf(request.locks()));
            }
            if (halfway) { // rolled back
                return request instanceof Request.Beat || request instanceof Request.Unlock
                        ? new Reply.Checked(false)
                        : new Reply.NotNow();
            }
            if (request instanceof Request.Read read) {
                return new Reply.Read(home.ledger.view(home.lineage, read.locks()));
            }
            if (request instanceof Request.IssueTokens begin) {
                return begin(begin);
            }
            if (request instanceof Request.Back back) {
                for (LockId lock : back.locks()) {
                    commit("back " + lock.wire());
                    Backend owner = home.owners.get(lock);
                    if (owner != null
                            && owner != this
                            && owner.node.equals(node)
                            && back.former().contains(owner.pid)) {
                        owner.end("ended by its own node");
                    }
                }
                return new Reply.Checked(true);
            }
            if (request instanceof Request.Ask) {
                commit("ask");
                return new Reply.Checked(true);
            }
            if (request instanceof Request.Beat beat) {
                return check(beat);
            }
            if (request instanceof Request.Open) {
                home.ledger.open(written());
                return new Reply.Checked(true);
            }
            Set<LockId> did = new LinkedHashSet<>();
            if (request instanceof Request.AnnounceTerms run) {
                for (Request.LockAndToken term : run.terms()) {
                    if (holds(term.lock()) || !options.guarded()) {
                        watcher.announced(this, term);
                        commit("run " + term.lock().wire() + " " + term.token() + " " + run.words(member.lease()));
                        did.add(term.lock());
                    }
                }
                return new Reply.Applied(did);
            }
            if (request instanceof Request.Clean clean) {
                long transaction = member.ledger() ? writtenLazily() : 0;
                for (Request.LockAndToken term : clean.terms()) {
                    boolean may = holds(term.lock()) || !options.guarded();
                    unlock(term.lock());
                    if (may && (!member.ledger() || clean(transaction, term))) {
                        watcher.givenBack(this, term.lock());
                        commit("clean " + term.lock().wire() + " " + term.token());
                        commit("free " + term.lock().wire());
                        did.add(term.lock());
                    }
                }
                return new Reply.Applied(did);
            }
            for (LockId lock : ((Request.Unlock) request).locks()) {
                if (unlock(lock) || !options.guarded()) {
                    did.add(lock);
                }
                commit("free " + lock.wire());
            }
            return new Reply.Applied(did);
        }

        private Reply check(Request.Beat beat) {
            double room = room();
            if (beat.says() != Request.Says.NOTHING) {
                if (room < FULL) {
                    return new Reply.NotNow();
                }
                commit(beat.says().payload);
            }
            return new Reply.Checked(beat.digest().equals(digest()), room >= CROWDED);
        }

        private Reply begin(Request.IssueTokens begin) {
            boolean any = options.mistake() == Mistake.SPARE_TOKEN_WHATEVER_RAN && spareToken > 0;
            if (any || (spareToken > begin.after() && options.mistake() == Mistake.NONE)) {
                return new Reply.Began(
                        begin.locks().stream().collect(Collectors.toMap(lock -> lock, lock -> spareToken)));
            }
            boolean lazily = options.mistake() == Mistake.TOKEN_OF_A_BARE_TRANSACTION;
            long transaction = lazily ? writtenLazily() : written();
            Map<LockId, Long> tokens = new HashMap<>();
            for (LockId lock : begin.locks()) {
                if (holds(lock) || !options.guarded()) {
                    long token = tokenOf(lock, transaction);
                    watcher.announced(this, new Request.LockAndToken(lock, token));
                    if (member.ledger()) {
                        write(lock, token, transaction);
                    }
                    tokens.put(lock, token);
                }
            }
            return new Reply.Began(tokens);
        }

        /** The number of a transaction that nobody waits for: the log's writer flushes it some time after the reply. */
        private long writtenLazily() {
            long transaction = ++home.lastTransaction;
            world.at(world.now() + 200 * SimWorld.MILLI, () -> home.flush(transaction));
            return transaction;
        }

        /** The number of a transaction that writes, and is flushed with its commit. */
        private long written() {
            home.flush(++home.lastTransaction);
            return home.lastTransaction;
        }

        private boolean clean(long transaction, Request.LockAndToken term) {
            boolean any = options.mistake() == Mistake.CLEAN_OF_WHATEVER_TERM_IS_LAST;
            long token = any ? home.ledger.lastToken(term.lock()) : term.token();
            return home.ledger.clean(transaction, term.lock(), token) || any;
        }

        private void write(LockId lock, long token, long transaction) {
            if (options.mistake() == Mistake.STARTS_BEFORE_ITS_ROW_IS_WRITTEN) {
                world.at(world.now() + own.upTo(20 * SimWorld.MILLI), () -> {
                    if (alive) {
                        home.ledger.run(written(), lock, token, member.lease(), home.lineage);
                    }
                });
            } else {
                home.ledger.run(transaction, lock, token, member.lease(), home.lineage);
            }
        }

        private long tokenOf(LockId lock, long transaction) {
            if (member.ledger() && options.mistake() != Mistake.TOKEN_WITHOUT_ITS_EPOCH) {
                return home.ledger.token(lock, transaction);
            }
            return switch (options.mistake()) {
                case TOKEN_WITHOUT_ITS_TIMELINE -> transaction;
                default -> tokenOf(transaction);
            };
        }

        private long tokenOf(long transaction) {
            return ((home.lineage.timeline() - 1) << 44) | transaction;
        }

        private boolean holds(LockId lock) {
            return home.owners.get(lock) == this;
        }

        private boolean lock(LockId lock) {
            Backend owner = home.owners.putIfAbsent(lock, this);
            if (owner == this) {
                watcher.takenTwice(this, lock);
            }
            if (owner == null || owner == this) {
                locks.merge(lock, 1, Integer::sum);
            }
            return owner == null || owner == this;
        }

        private boolean unlock(LockId lock) {
            Integer depth = locks.get(lock);
            if (depth == null) {
                return false;
            }
            watcher.givenBack(this, lock);
            if (depth > 1) {
                locks.put(lock, depth - 1);
            } else {
                locks.remove(lock);
                home.owners.remove(lock);
            }
            return true;
        }

        private String digest() {
            Set<LockId> all = new HashSet<>();
            all.addAll(locks.keySet());
            if (isSeen) {
                all.add(member.leaseLock());
            }
            return Digest.of(all);
        }

        private void commit(String payload) {
            SessionConnection.Notification notification = new SessionConnection.Notification(pid, payload);
            for (Backend listener : home.sessions.values()) {
                if (listener.listening) {
                    listener.undelivered.add(notification);
                    if (listener != this) {
                        listener.wakeSoon();
                    }
                }
            }
        }

        private void wakeSoon() {
            if (!waking) {
                waking = true;
                world.at(world.now() + weather.lag(own), () -> {
                    waking = false;
                    if (alive && !undelivered.isEmpty()) {
                        toNode.accept(SimPacket.notifications(takeUndelivered()));
                    }
                });
            }
        }

        private List<SessionConnection.Notification> takeUndelivered() {
            List<SessionConnection.Notification> all = List.copyOf(undelivered);
            undelivered.clear();
            return all;
        }

        boolean isAlive() {
            return alive;
        }

        boolean holdsAny() {
            return !locks.isEmpty();
        }

        String node() {
            return node;
        }

        /** The next statement's reply is spoiled. */
        void spoilNext(Mishap how) {
            next = how;
        }

        /** Its node hangs up. */
        void leave() {
            left = true;
            if (!waits) {
                end("hung up");
            }
        }

        /** The session is over, its locks are free at once; its node hears of it when the network likes. */
        void end(String why) {
            if (!alive) {
                return;
            }
            alive = false;
            home.sessions.remove(pid);
            locks.keySet().forEach(home.owners::remove);
            if (world.isTracing()) {
                String what = node + "/" + pid + (locks.isEmpty() ? "" : ", with locks") + ": " + why;
                world.fault("server", "ends the session " + what);
            }
            locks.clear();
            toNode.accept(SimPacket.goodBye());
        }

        /** As if by {@code pg_advisory_unlock_all()}, or {@code DISCARD ALL}, which ends the listening too. */
        void dropLocks(boolean deafToo) {
            locks.keySet().forEach(home.owners::remove);
            locks.clear();
            isSeen &= !options.kept().everKeeps();
            listening &= !deafToo;
        }

        /** As if by {@code UNLISTEN *}. */
        void deafen() {
            listening = false;
        }

        private boolean isIdle() {
            return clock() >= idleSince + timeout();
        }

        private long timeout() {
            return member.lease().nanos() * 11 / 10;
        }

        private void endWhenIdle() {
            world.at(world.now() + Math.max(1, idleSince + timeout() - clock()), () -> {
                if (!alive) {
                    return;
                }
                if (!isIdle()) {
                    endWhenIdle();
                } else if (!waits && weather.serverNoticesSilence()) {
                    end("idle for too long");
                } else {
                    world.at(world.now() + member.lease().nanos() / 4, this::endWhenIdle);
                }
            });
        }
    }

    /** The room for announcements, from 0 to 1. It changes at once, and stays the same for a while. */
    private double room() {
        return weather.isFair() || !options.has("crowded") ? 1 : world.once(ROOM, world.now() / (2 * lease.nanos()));
    }

    private long clock() {
        return world.now() + clockAhead;
    }

    /** Somebody sets the server's clock. */
    void setClock(long by) {
        clockAhead += by;
        for (Backend backend : sessions()) {
            if (!backend.waits && backend.isIdle() && weather.serverNoticesSilence()) {
                backend.end("idle for too long, says a clock that was set");
            }
        }
    }

    /** Its clock is left alone from now on, and its network tells it of connections that are dead. */
    void settleDown() {
        clockAhead = 0;
        for (Backend backend : sessions()) {
            backend.idleSince = backend.lastRequestAt;
            backend.endWhenIdle();
        }
    }

    /** An earlier holder, which everybody hears give its locks back when its child is down. */
    void beginsHeldBy(String earlier, SimMember member, List<LockId> locks, long until) {
        Backend backend = new Backend(primary, 99, earlier, member, packet -> {});
        primary.sessions.put(backend.pid, backend);
        locks.forEach(backend::lock);
        if (member.ledger()) {
            primary.ledger.create(0, member.ceiling());
            primary.ledger.enter(0, primary.lineage);
            locks.forEach(lock -> primary.ledger.run(0, lock, 0, member.lease(), primary.lineage));
        }
        world.at(until, () -> {
            if (backend.alive) {
                if (member.ledger()) {
                    locks.forEach(lock -> primary.ledger.clean(backend.written(), lock, 0));
                }
                locks.forEach(lock -> backend.commit("clean " + lock.wire() + " 0"));
                backend.end("closed");
                locks.forEach(lock -> backend.commit("free " + lock.wire()));
            }
        });
    }

    /** A new session, which listens a moment later and then says so; null while there is none to be had. */
    Backend connect(String node, SimMember member, Consumer<SimPacket> toNode) {
        if (phase != Phase.UP) {
            toNode.accept(phase == Phase.DOWN ? SimPacket.goodBye() : SimPacket.refusal());
            return null;
        }
        if (isMixed(member)) {
            toNode.accept(SimPacket.refusal());
            return null;
        }
        Backend backend = new Backend(primary, freePid(), node, member, toNode);
        primary.sessions.put(backend.pid, backend);
        if (member.ledger() && !primary.ledger.exists()) {
            primary.ledger.create(backend.written(), member.ceiling());
        }
        if (member.ledger() && !primary.ledger.isIn(primary.lineage)) {
            primary.ledger.enter(backend.written(), primary.lineage);
        }
        backend.endWhenIdle();
        world.at(world.now() + weather.delay(backend.own), () -> {
            if (backend.alive) {
                backend.listening = true;
                LedgerAccess access = member.ledger()
                        ? new LedgerAccess(TABLE, backend.home.lineage, backend.home.ledger.ceiling(), 1, 1, 0)
                        : null;
                toNode.accept(SimPacket.welcome(backend.pid, access));
            }
        });
        return backend;
    }

    /** Some keep a ledger, and some don't. */
    private boolean isMixed(SimMember member) {
        if (options.mistake() == Mistake.LETS_A_NODE_IN_THAT_KEEPS_NO_LEDGER) {
            return false;
        }
        return (!member.ledger() && primary.ledger.exists())
                || primary.sessions.values().stream()
                        .anyMatch(other -> other.isSeen && other.member.ledger() != member.ledger());
    }

    /** Numbers come again soon. */
    private int freePid() {
        int pid;
        do {
            pid = 100 + chance.below(primary.sessions.size() + 2);
        } while (primary.sessions.containsKey(pid));
        return pid;
    }

    List<Backend> sessions() {
        return new ArrayList<>(primary.sessions.values());
    }

    /** When it is up again, after all that was done to it. */
    long upAt() {
        return upAt;
    }

    private void comeUp(long away) {
        long then = world.now() + away;
        upAt = Math.max(upAt, then);
        world.at(then, () -> {
            if (world.now() >= upAt) {
                phase = Phase.UP;
            }
        });
    }

    /** Goes down, one session after the other while the rest still gets locks, and comes up again. */
    void restart(SimChance how, long dying, long away) {
        upAt = Math.max(upAt, world.now() + dying);
        for (Backend backend : sessions()) {
            world.at(world.now() + how.upTo(dying), () -> backend.end("shutdown"));
        }
        world.at(world.now() + dying, () -> {
            phase = Phase.DOWN;
            sessions().forEach(backend -> backend.end("shutdown"));
            comeUp(away);
        });
    }

    /** All sessions end at once, and so does what was not flushed. */
    void crash(long away, long unflushed) {
        phase = Phase.DOWN;
        sessions().forEach(backend -> backend.end("crash"));
        boolean lies = options.beyond() == Beyond.LOST_COMMITS;
        primary.lastTransaction = lies ? Math.max(0, primary.lastTransaction - unflushed) : primary.flushed;
        primary.flushed = primary.lastTransaction;
        primary.ledger = primary.ledger.upTo(primary.lastTransaction);
        comeUp(away);
    }

    /**
     * A standby takes over, on a timeline of its own, without the latest {@code lost} transactions. That the one before
     * confirms nothing from then on is assumed.
     */
    void promote(long away, long lost) {
        phase = Phase.STANDBY;
        List<Backend> before = sessions();
        long last = Math.max(0, primary.lastTransaction - lost);
        Lineage next = new Lineage(primary.lineage.system(), primary.lineage.timeline() + 1);
        primary = new Primary(next, last, primary.ledger.upTo(last));
        if (options.beyond() == Beyond.TWO_PRIMARIES) {
            before.forEach(backend -> world.at(
                    world.now() + away + 3 * lease.nanos(), () -> backend.end("its server is fenced at last")));
        } else {
            before.forEach(backend -> backend.end("its server is a primary no more"));
        }
        comeUp(away);
    }

    /** For so long, nobody hears that what he wrote is done. */
    void loseStandbys(long away) {
        standbysBackAt = Math.max(standbysBackAt, world.now() + away);
    }

    /** Whether some node has kept a ledger here, or in what this server was made of. */
    boolean hasLedger() {
        return primary.ledger.isUsed();
    }

    /** It is stopped, and all that is in it is brought to a server that was made anew. */
    void move(long away) {
        phase = Phase.DOWN;
        sessions().forEach(backend -> backend.end("its server is given up"));
        Lineage next = new Lineage(primary.lineage.system() + 1, 1);
        primary = new Primary(next, 0, primary.ledger.moved());
        comeUp(away);
    }
}
