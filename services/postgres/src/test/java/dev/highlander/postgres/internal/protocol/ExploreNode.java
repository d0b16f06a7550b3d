package dev.highlander.postgres.internal.protocol;

import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.singleton.ExploreSingleton;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.protocol.ExploreConfig.Promise;
import dev.highlander.postgres.internal.protocol.SimOptions.Mistake;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.postgres.internal.session.LedgerAdmission.LedgerAccess;
import dev.highlander.postgres.internal.session.ProtocolRunner;
import dev.highlander.postgres.internal.session.RefusedException;
import dev.highlander.postgres.internal.session.SessionConnection;
import dev.highlander.spi.Sent;
import dev.highlander.supervisor.Exit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A process with one singleton: the real machine, protocol, conversation and holds, moved by one event at a time. Its
 * thread that talks goes as far as it comes without waiting; its thread that decides does one piece of work at a time.
 */
final class ExploreNode implements ExploreSingleton.Outside {
    private static final Key KEY = Key.number(1);
    static final LockId LOCK = LockId.of(KEY, Namespace.DEFAULT);
    static final LockId LEASE_LOCK = new LockId(7, 10000, true);

    /** What the thread that talks waits for. */
    enum Talk {
        /** To connect again. */
        PAUSING,
        /** A reply. */
        ASKED,
        /** Anything. */
        LISTENING,
        /** Nothing any more. */
        OVER
    }

    /** What happened in a step, to be counted. */
    enum Seen {
        STARTED_WITH_EVIDENCE,
        SETTLE_CUT_SHORT,
        STARTED_WITH_CERTIFICATE,
        STARTED_AFTER_SETTLE,
        SETTLE_COUNTED_FROM_AN_ANNOUNCEMENT,
        STARTED_AGAIN_IN_PLACE,
        START_REFUSED_FOR_LACK_OF_TIME,
        LOST_WHILE_SETTLING,
        LOST_WHILE_STARTING,
        LOST_WHILE_RUNNING,
        LOST_WHILE_STOPPING,
        LOST_WHILE_STUCK,
        LEASE_ENDED_WHILE_SETTLING,
        LEASE_ENDED_WHILE_RUNNING,
        TAKEN_BACK,
        MADE_WAY,
        STUCK,
        HALTED,
        DISTRUSTED,
        RELEASED,
        STEPPED_DOWN,
        CLOSED
    }

    /** A wish that waits for the thread that talks. It has the number of a claim, or a hold and the work that releases it. */
    private record Post(Wish wish, long number, Hold hold, Runnable work) {
        Post(Wish wish, long number) {
            this(wish, number, null, null);
        }
    }

    private enum Wish {
        CLAIM,
        WITHDRAW,
        RELEASE
    }

    private final ExploreConfig config;
    private final boolean keepsLedger;
    private final Lease lease;
    private final ExploreTime time = new ExploreTime();
    private final PostgresProtocol protocol;
    private final ProtocolRunner conversation;
    private final ExploreSingleton singleton;
    private final ArrayDeque<Post> inbox = new ArrayDeque<>();
    private final Map<Long, Claim> claims = new HashMap<>();
    private Hold releasing;
    private Claimant claimant;
    private long lastClaim;
    private Talk talk = Talk.PAUSING;
    private Request asked;
    private Sent sent;
    private ExploreHold latest;
    private int backend;
    private Set<Announcement> watched = Set.of();

    private boolean child;
    private boolean childAsked;
    private ExploreHold childHold;

    // Of the present step; no part of the state.
    private boolean hungUp;
    private boolean halted;
    private Request sends;
    private long startedToken = -1;
    private Promise broken;
    private final Set<Seen> seen = EnumSet.noneOf(Seen.class);
    private final List<String> said = new ArrayList<>();

    ExploreNode(ExploreConfig config, boolean keepsLedger) {
        this.config = config;
        this.keepsLedger = keepsLedger;
        this.lease = config.lease();
        this.protocol = config.options().protocol().make(lease, LEASE_LOCK, () -> 0);
        if (config.ways().contains(ExploreConfig.Way.CERTIFICATES)) {
            protocol.announcing(() -> ExploreMessages.OWN);
        }
        if (config.ways().contains(ExploreConfig.Way.ANNOUNCED_CHECKS)) {
            protocol.announcingBeats();
        }
        this.conversation = new ProtocolRunner(lease, time, protocol, this::execute, () -> {});
        this.singleton = new ExploreSingleton(lease, lease.nanos() / 10, 1, time::nanos, this);
        singleton.tick();
        doInbox();
        begin();
    }

    /** What is reported from now on belongs to the next step. */
    void begin() {
        hungUp = false;
        halted = false;
        sends = null;
        startedToken = -1;
        broken = null;
        seen.clear();
        said.clear();
    }

    // What happens to it.

    void connected(int pid) {
        backend = pid;
        conversation.connected(pid, keepsLedger ? ledger() : null);
        talk = Talk.LISTENING;
        talkOn();
    }

    private LedgerAccess ledger() {
        return new LedgerAccess(new LedgerTable("explored", "ledger"), new Lineage(1, 2), lease, 1, 1, 0);
    }

    void replied(Reply reply, List<SessionConnection.Notification> came) {
        Request request = asked;
        Sent at = sent;
        asked = null;
        sent = null;
        talk = Talk.LISTENING;
        boolean wasInterrupted = protocol.isUnconfirmed(LOCK);
        conversation.replied(request, reply, at, came);
        if (wasInterrupted && !protocol.isUnconfirmed(LOCK) && protocol.phase(LOCK) == Phase.STARTABLE) {
            seen.add(Seen.TAKEN_BACK);
        }
        talkOn();
    }

    void heard(List<SessionConnection.Notification> came) {
        boolean settled = protocol.phase(LOCK) == Phase.SETTLING;
        conversation.heard(came);
        if (settled && protocol.phase(LOCK) == Phase.FORFEITED) {
            seen.add(Seen.MADE_WAY);
        }
        talkOn();
    }

    void losesItsSession() {
        end();
    }

    void decides() {
        singleton.decide();
        talkOn();
    }

    void timer() {
        singleton.tick();
        talkOn();
    }

    void timePasses(boolean frozen) {
        time.pass(config.step());
        if (!frozen) {
            talkOn();
        }
    }

    /** Goes on after a freeze: what watches deadlines comes first, and a child does nothing before it. */
    void thaws() {
        if (singleton.isTimerDue()) {
            singleton.tick();
        }
        talkOn();
    }

    void childEnds() {
        child = false;
        singleton.childEnded(childAsked ? Exit.stopped() : Exit.completed());
    }

    void childFails() {
        child = false;
        singleton.childEnded(Exit.failed(new IllegalStateException("explored")));
    }

    void stepsDown() {
        singleton.stepDown(time.nanos() + 1);
        talkOn();
    }

    void closes() {
        singleton.close();
        talkOn();
    }

    /** It is told that the process is dead that had the term of that token. */
    void certified(int token) {
        say("hears that whoever had term " + token + " is dead");
        boolean settles = protocol.phase(LOCK) == Phase.SETTLING && sends == null;
        conversation.certified(ExploreMessages.announced(token, 0).process());
        talkOn();
        if (settles && sends instanceof Request.IssueTokens) {
            seen.add(Seen.SETTLE_CUT_SHORT);
        }
    }

    // The thread that talks.

    private void talkOn() {
        if (halted || talk == Talk.ASKED || talk == Talk.OVER) {
            return;
        }
        doInbox();
        if (talk == Talk.PAUSING) {
            return;
        }
        Request request;
        try {
            request = conversation.next();
        } catch (RefusedException e) {
            seen.add(Seen.DISTRUSTED);
            say("gives up its session: " + e.problem().code());
            end();
            return;
        }
        watch();
        if (request == null) {
            return;
        }
        talk = Talk.ASKED;
        asked = request;
        sent = Sent.now(time);
        sends = request;
        say("sends " + SimText.of(request));
        if (request instanceof Request.AnnounceTerms && makes(Mistake.STARTS_WHEN_RUN_IS_SENT) && latest != null) {
            latest.startsEarly();
            claimant.startable(latest);
        }
    }

    private void watch() {
        conversation.takeProcessesToWatch().ifPresent(names -> watched = names);
    }

    private void end() {
        talk = Talk.PAUSING;
        asked = null;
        sent = null;
        hungUp = true;
        if (singleton.state() == State.STOPPING) {
            seen.add(Seen.LOST_WHILE_STOPPING);
        } else if (singleton.state() == State.STUCK) {
            seen.add(Seen.LOST_WHILE_STUCK);
        }
        conversation.disconnected(Loss.DISCONNECTED);
        watch();
        doInbox();
    }

    void release(Hold hold) {
        releasing = hold;
        hold.release();
        releasing = null;
    }

    /** Claims and withdrawals have waited in the inbox already. A release waits there with its hold, which identifies it. */
    private void execute(Runnable work) {
        if (releasing == null) {
            work.run();
        } else {
            inbox.add(new Post(Wish.RELEASE, 0, releasing, work));
        }
    }

    private void doInbox() {
        for (Post post = inbox.poll(); post != null; post = inbox.poll()) {
            switch (post.wish) {
                case CLAIM -> {
                    Witness witness = new Witness(claimant);
                    claims.put(
                            post.number,
                            conversation.claim(config.options().key(1), LOCK, witness, witness.diesWithProcess()));
                }
                case WITHDRAW -> claims.get(post.number).withdraw();
                case RELEASE -> post.work.run();
            }
        }
    }

    /** Between the session and the claimant: keeps the hold in view. */
    private final class Witness implements Claimant {
        private final Claimant to;
        private ExploreHold hold;

        Witness(Claimant to) {
            this.to = to;
        }

        @Override
        public void granted(Hold granted) {
            boolean certificate = protocol.lastProcess(LOCK) != null && granted.startNotBefore() <= time.nanos();
            boolean evidence = !certificate && granted.startNotBefore() <= time.nanos();
            say("is told of its grant, "
                    + (evidence ? "with evidence" : certificate ? "with a certificate" : "and settles"));
            long left = granted.startNotBefore() - time.nanos();
            if (left > 0 && left < lease.settle()) {
                seen.add(Seen.SETTLE_COUNTED_FROM_AN_ANNOUNCEMENT);
            }
            hold = new ExploreHold(granted, ExploreNode.this, evidence, certificate);
            latest = hold;
            to.granted(hold);
        }

        @Override
        public boolean diesWithProcess() {
            return config.ways().contains(ExploreConfig.Way.CERTIFICATES);
        }

        @Override
        public void startable(Hold startable) {
            to.startable(hold);
        }

        @Override
        public void lost(Hold lost, Loss why) {
            to.lost(hold, why);
        }
    }

    // What the machine commands.

    @Override
    public Claim claim(Claimant who) {
        claimant = who;
        long number = ++lastClaim;
        inbox.add(new Post(Wish.CLAIM, number));
        return () -> inbox.add(new Post(Wish.WITHDRAW, number));
    }

    @Override
    public void startChild(Hold hold) {
        boolean again = hold == childHold;
        childHold = (ExploreHold) hold;
        child = true;
        childAsked = false;
        singleton.childStarted();
        if (time.nanos() >= childHold.trueDeadBy() - lease.stopBudget() - lease.margin()) {
            broken = Promise.NO_START_TOO_LATE_TO_STOP;
        }
        if (again) {
            seen.add(Seen.STARTED_AGAIN_IN_PLACE);
            say("STARTS its child again");
            return;
        }
        startedToken = childHold.startedEarly() ? Long.MAX_VALUE : hold.token();
        seen.add(
                childHold.hasEvidence()
                        ? Seen.STARTED_WITH_EVIDENCE
                        : childHold.hasCertificate() ? Seen.STARTED_WITH_CERTIFICATE : Seen.STARTED_AFTER_SETTLE);
        say("STARTS its child" + (childHold.startedEarly() ? "" : ", term " + hold.token()));
    }

    @Override
    public void stopChild() {
        childAsked = true;
        if (child && makes(Mistake.RELEASES_WHEN_THE_STOP_BEGINS)) {
            childHold.release();
        }
    }

    @Override
    public void killChild() {
        childAsked = true;
    }

    @Override
    public void halt() {
        halted = true;
        seen.add(Seen.HALTED);
        say("halts");
    }

    @Override
    public void releasing() {
        seen.add(Seen.RELEASED);
        if (child) {
            broken = Promise.RELEASE_AFTER_STOP;
        } else {
            childHold = null;
        }
    }

    @Override
    public void changed(State from, State to, Reason reason) {
        say(from + " -> " + to + ", " + reason);
        boolean lost = reason == Reason.DISCONNECTED || reason == Reason.REVOKED;
        if (from == State.SETTLING && lost) {
            seen.add(Seen.LOST_WHILE_SETTLING);
        } else if (from == State.SETTLING && reason == Reason.EXPIRED) {
            seen.add(isLeaseOver() ? Seen.LEASE_ENDED_WHILE_SETTLING : Seen.START_REFUSED_FOR_LACK_OF_TIME);
        } else if (from == State.STARTING && lost) {
            seen.add(Seen.LOST_WHILE_STARTING);
        } else if (from == State.RUNNING && lost) {
            seen.add(Seen.LOST_WHILE_RUNNING);
        } else if (reason == Reason.EXPIRED) {
            seen.add(Seen.LEASE_ENDED_WHILE_RUNNING);
        } else if (to == State.STUCK) {
            seen.add(Seen.STUCK);
        } else if (reason == Reason.STEPPED_DOWN) {
            seen.add(Seen.STEPPED_DOWN);
        } else if (to == State.CLOSED) {
            seen.add(Seen.CLOSED);
        }
    }

    /** Rather than too short to start under. */
    private boolean isLeaseOver() {
        return latest == null || time.nanos() >= latest.trueDeadBy();
    }

    boolean makes(Mistake mistake) {
        return config.options().mistake() == mistake;
    }

    // What is to be seen of it.

    Talk talk() {
        return talk;
    }

    State state() {
        return singleton.state();
    }

    boolean keepsLedger() {
        return keepsLedger;
    }

    boolean hasChild() {
        return child;
    }

    boolean wasAskedToStop() {
        return childAsked;
    }

    /** Whether its child's lease is over. */
    boolean isOverdue() {
        return child && time.nanos() > childHold.trueDeadBy();
    }

    boolean hasWork() {
        return singleton.hasWork();
    }

    boolean isTimerDue() {
        return singleton.isTimerDue();
    }

    long now() {
        return time.nanos();
    }

    /** The session that it uses, or used last. */
    int backend() {
        return backend;
    }

    /** Of which terms it would like to know whether their process is dead: bits by token. */
    int watched() {
        int bits = 0;
        for (Announcement one : watched) {
            bits |= 1 << (byte) HexFormat.fromHexDigits(one.process().hex(), 30, 32);
        }
        return bits;
    }

    boolean hungUp() {
        return hungUp;
    }

    boolean isHalted() {
        return halted;
    }

    /** What it has sent in this step, or null. */
    Request sends() {
        return sends;
    }

    /** The token of the child that was started in this step: -1 for none, {@link Long#MAX_VALUE} for not known. */
    long startedToken() {
        return startedToken;
    }

    /** The promise that it broke in this step by itself, or null. */
    Promise broken() {
        return broken;
    }

    Set<Seen> seen() {
        return seen;
    }

    List<String> said() {
        return said;
    }

    private void say(String what) {
        said.add(what);
    }
}
