package dev.highlander.internal.reservation;

import dev.highlander.internal.reservation.NodeReservations.Look;
import dev.highlander.internal.reservation.ReservationAction.Answers;
import dev.highlander.internal.reservation.ReservationMachine.Reserving;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Runs the machines of reservations on three nodes, whose clocks are 10 % slow or fast. Nodes are cut off, freeze, and crash. Requests and
 * answers are delayed or lost, and a write may be executed long after it has failed. A child that has to stop runs until its very deadline.
 *
 * <p>A node that has crashed is usually restarted. Two of the nodes share a machine, which has so few ports that they are soon reused.
 * The database may go on with the dead run's statement until its deadline, and that counts as a copy.
 *
 * <p>The lock is taken as correct: a hold is startable after a settle, or on proof that the hold before it has ended.
 */
final class ReservationSimulation {
    /** A further fault, which is safe only under a condition of the manual. */
    enum Hazard {
        NONE,
        OLDER_NODE,
        LOST_RECORD,
        OPERATOR,
        CLONE
    }

    enum Seen {
        TWO_COPIES,
        NO_TIME_TO_STOP,
        BLOCKED_FOR_GOOD,
        LONG_RUN_WITHOUT_LOCK,
        STOP_BEYOND_LEASE,
        WORK_BEYOND_LEASE,
        SUCCESSOR_FREED,
        FREED_AGAIN,
        RESTART_FREED,
        RESTART_FREED_REVIVED,
        RESTART_FREED_PUT_BACK,
        RESTART_MET_FROZEN_HOLDER,
        CLONE_FREED_LIVING_RUN,
        WAIT_RESUMED,
        LOOK_SHARED,
        WAITER_SKIPPED,
        STARTED_TERM_SKIPPED,
        HAZARD_MET_RESERVATION
    }

    private static final Key KEY = Key.of("key");
    private static final Lease LEASE = Lease.DEFAULT;
    private static final long SECOND = 1_000_000_000L;
    private static final long STEP = SECOND / 4;
    private static final long STOP = LEASE.stopBudget() + LEASE.margin();
    private static final long MAX = 40 * SECOND;
    private static final long FAULTS_END = 600 * SECOND;

    private record Due(long at, Runnable event) {}

    private final SplittableRandom random;
    private final int crashSeconds;
    private final Hazard hazard;
    private final boolean meetsCondition;
    private final ReservationMutant mutant;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Term> terms = new ArrayList<>();
    private final PriorityQueue<Due> network = new PriorityQueue<>(Comparator.comparingLong(Due::at));
    private final List<String> texts = new ArrayList<>(List.of(""));
    private final Set<Seen> seen = EnumSet.noneOf(Seen.class);

    private long now;
    private long calmUntil;
    private long tokens;
    private long restarts;
    private long statementEnd;
    private long startedToken;
    private String tally = "";
    private Term lock;
    private Term lastStartable;
    private boolean hasOlderNode;
    private boolean hasOutageGrace;

    /** The record that the server has lost, until it has that one or a later one again. */
    private Reservation lost;

    private boolean hasLeftCondition;

    ReservationSimulation(long seed, Hazard hazard, boolean meetsCondition, ReservationMutant mutant) {
        this.random = new SplittableRandom(seed);
        this.crashSeconds = seed % 3 == 0 ? 40 : 200; // frequent crashes would hide the faults of long waits
        this.hazard = hazard;
        this.meetsCondition = meetsCondition;
        this.mutant = mutant;
        for (int i = 0; i < 3; i++) {
            nodes.add(new Node(i == 0 && hazard == Hazard.OLDER_NODE, i == 0 ? "alone" : "shared"));
            nodes.get(i).takePort();
        }
    }

    /** Gives each term an endless child with an outage grace, instead of runs. */
    ReservationSimulation withOutageGrace() {
        hasOutageGrace = true;
        return this;
    }

    Set<Seen> run() {
        for (; now < FAULTS_END + 6 * MAX && !hasLeftCondition; now += STEP) {
            if (terms.stream().filter(Term::runs).count() + (now < statementEnd ? 1 : 0) > 1) {
                seen.add(Seen.TWO_COPIES);
            }
            if (!isCalm()) {
                strike();
            }
            nodes.forEach(Node::step);
            terms.removeIf(Term::step);
            while (!network.isEmpty() && network.peek().at <= now) {
                network.remove().event.run();
            }
        }
        if (!hasLeftCondition && (lock == null || !lock.runs())) {
            seen.add(Seen.BLOCKED_FOR_GOOD);
        }
        return seen;
    }

    private boolean isCalm() {
        return now < calmUntil || now >= FAULTS_END;
    }

    private boolean onceIn(int seconds) {
        return random.nextLong(seconds * SECOND / STEP) == 0;
    }

    private String stored() {
        return texts.get(texts.size() - 1);
    }

    private void strike() {
        Node node = nodes.get(random.nextInt(nodes.size()));
        if (onceIn(30)) {
            node.awayUntil = now + random.nextLong(2 * MAX);
            node.frozenUntil = random.nextInt(8) == 0 ? node.awayUntil : 0;
            lock = lock == node.term ? null : lock;
        } else if (onceIn(crashSeconds)) {
            node.crash();
        } else if (onceIn(100) && hazard == Hazard.NONE) {
            loseLastFree();
        } else if (onceIn(40) && hazard != Hazard.NONE) {
            Reservation record = Reservation.stored(KEY, stored());
            if (causeHazard(record) && !record.isFree()) {
                seen.add(Seen.HAZARD_MET_RESERVATION);
            }
        }
    }

    /** A failover loses the "free" of a holder, or that of a restarted process before anybody has started. That needs no condition. */
    private void loseLastFree() {
        Reservation record = Reservation.stored(KEY, stored());
        boolean isOfRestart = record.write().startsWith("r") && startedToken == record.token();
        if (record.isFree() && (isOfRestart || record.write().startsWith("w" + record.token() + "."))) {
            texts.remove(texts.size() - 1);
            nodes.forEach(node -> node.isAway = true);
        }
    }

    private boolean causeHazard(Reservation record) {
        if (hazard == Hazard.LOST_RECORD && lost == null) {
            lost = record.isFree() ? null : record;
            texts.add(random.nextBoolean() ? "" : texts.get(random.nextInt(texts.size())));
            return true;
        }
        if (hazard == Hazard.OPERATOR
                && !(meetsCondition && terms.stream().anyMatch(term -> term.token == record.token()))) {
            texts.add(record.freed("operator" + now).text());
            return true;
        }
        if (hazard == Hazard.CLONE && network.isEmpty()) {
            if (meetsCondition) { // the holder can renew while the clone waits, and can then read its record
                calmUntil = now + 3 * LEASE.nanos();
            }
            Node node = nodes.get(random.nextInt(nodes.size()));
            node.restart = new Restart(node, true);
            return true;
        }
        if (hazard == Hazard.OLDER_NODE && nodes.get(0).term == null && network.isEmpty()) {
            hasOlderNode = !hasOlderNode;
            if (hasOlderNode && meetsCondition) { // the holder can look, and the unmarked node has to settle
                calmUntil = now + LEASE.settle();
            }
            return hasOlderNode;
        }
        return false;
    }

    private final class Node {
        final boolean isOlder;
        final double rate = random.nextBoolean() ? 0.9 : 1.1;
        final String place;
        String fingerprint = "";
        Restart restart;
        long awayUntil;
        long frozenUntil;
        boolean isAway;
        Term term;
        Term lastStarted;
        Look latestLook;
        long connectedAt;
        TallyMachine.Memory memory = TallyMachine.Memory.NONE;

        Node(boolean isOlder, String place) {
            this.isOlder = isOlder;
            this.place = place;
        }

        void takePort() {
            String next;
            do {
                next = random.nextInt(3) + "." + place;
            } while (ownerOf(next) != null);
            fingerprint = next;
        }

        void crash() {
            if (term != null) {
                term.isDead = true;
                boolean hasCertificate = random.nextBoolean();
                if (!hasCertificate && hazard == Hazard.NONE && term.runs() && term.token % 2 == 0) {
                    statementEnd = (long) (term.deadBy() / rate);
                }
                term.end(hasCertificate);
            }
            frozenUntil = 0;
            takePort();
            restart = isOlder || random.nextInt(4) == 0 ? null : new Restart(this, false);
        }

        boolean isFrozen() {
            return now < frozenUntil && !isCalm();
        }

        long clock() {
            return (long) (now * rate);
        }

        void step() {
            boolean wasAway = isAway;
            isAway = now < awayUntil && !isCalm();
            connectedAt = wasAway ? clock() : connectedAt;
            if (wasAway && !isAway && lastStarted != null) {
                lastStarted.on(lastStarted.machine::reconnected);
            }
            if (restart != null) {
                restart.step(wasAway && !isAway);
            }
            if (term == null && lock == null && !isAway && (hasOlderNode || !isOlder) && random.nextBoolean()) {
                term = new Term(this);
                lock = term;
                terms.add(term);
            }
        }
    }

    private Node ownerOf(String fingerprint) {
        return nodes.stream()
                .filter(node -> node.fingerprint.equals(fingerprint))
                .findAny()
                .orElse(null);
    }

    /** The restart rule of one process, and its runner. On a clone, each fingerprint seems to be local, and each port is free. */
    private final class Restart {
        final Node node;
        final boolean isClone;
        ReclaimMachine machine = newMachine();
        boolean hasFreed;

        Restart(Node node, boolean isClone) {
            this.node = node;
            this.isClone = isClone;
        }

        private ReclaimMachine newMachine() {
            return mutant.restart(KEY, "r" + ++restarts);
        }

        void step(boolean hasReconnected) {
            if (hasReconnected) {
                machine = mutant == ReservationMutant.PROVES_AFTER_RECONNECT ? newMachine() : machine;
                on(machine, machine::reconnected);
            } else if (node.clock() >= machine.wakeAt()) {
                on(machine, () -> {});
            }
        }

        private void on(ReclaimMachine asker, Runnable event) {
            if (node.restart == this && asker == machine) {
                asker.advance(node.clock());
                event.run();
                asker.step().forEach(action -> perform(action, asker));
            }
        }

        private void perform(ReservationAction action, ReclaimMachine asker) {
            if (action instanceof ReservationAction.Probe probe) {
                boolean isReleased = isClone || isReleased(probe.fingerprint());
                network.add(new Due(now, () -> on(asker, () -> asker.probed(isReleased))));
            } else if (action instanceof ReservationAction.ListSessions) {
                Map<String, String> busy = now < statementEnd ? Map.of("1", "session 1") : Map.of();
                boolean isHidden = !busy.isEmpty() && random.nextInt(10) == 0;
                Runnable answer =
                        node.isAway || isHidden ? () -> asker.listFailed("unknown") : () -> asker.listed(busy);
                network.add(new Due(now, () -> on(asker, answer)));
            } else if (action instanceof ReservationAction.Read || action instanceof ReservationAction.Write) {
                boolean fails = node.isAway || (!isCalm() && random.nextInt(20) == 0);
                if (fails) {
                    network.add(new Due(now + delay(), () -> on(asker, () -> asker.failed("timed out"))));
                }
                if (!node.isAway) {
                    network.add(new Due(now + (fails ? random.nextLong(MAX) : delay()), () -> {
                        Runnable answer = execute(action, asker);
                        network.add(new Due(now + delay(), () -> on(asker, fails ? () -> {} : answer)));
                    }));
                }
            }
        }

        private boolean isReleased(String fingerprint) {
            if (!fingerprint.endsWith(node.place)) {
                return mutant == ReservationMutant.ANY_PLACE;
            }
            Node owner = ownerOf(fingerprint);
            if (owner != null && owner.isFrozen() && owner.term != null && owner.term.runs()) {
                seen.add(Seen.RESTART_MET_FROZEN_HOLDER);
            }
            return owner == null;
        }

        private Runnable execute(ReservationAction action, ReclaimMachine asker) {
            String text = stored();
            if (!(action instanceof ReservationAction.Write write)
                    || !(text.equals(write.expected()) || mutant == ReservationMutant.FREES_BLINDLY)) {
                return () -> asker.found(text);
            }
            Reservation record = Reservation.stored(KEY, text);
            store(write.next());
            seen.add(hasFreed ? Seen.RESTART_FREED_REVIVED : Seen.RESTART_FREED);
            hasFreed = true;
            if (!record.write().startsWith("w" + record.token() + ".")) {
                seen.add(Seen.RESTART_FREED_PUT_BACK);
            }
            if (terms.stream().anyMatch(term -> term.token == record.token() && term.runs())) {
                seen.add(Seen.CLONE_FREED_LIVING_RUN);
            }
            return asker::written;
        }
    }

    private void store(Reservation record) {
        texts.add(record.text());
        lost = lost != null && record.precedes(lost) ? lost : null;
    }

    private long delay() {
        return isCalm() || random.nextInt(25) > 0 ? random.nextInt(2) * STEP : random.nextLong(MAX);
    }

    /** One hold and its runner. It outlives its child until it has freed the key. */
    private final class Term {
        final Node node;
        final long token = ++tokens;
        final Reserving reserving;
        final boolean wasFreeAtGrant = Reservation.stored(KEY, stored()).isFree();
        final long provenToken;
        final long settlesAt;
        long previousToken;
        long lockEnd;
        ReservationWait wait;
        ReservationMachine machine;
        Reservation read;
        boolean hasRun;
        boolean mustStop;
        boolean isEnded;
        boolean isEndProven;
        boolean isDead;

        Term(Node node) {
            this.node = node;
            this.reserving = new Reserving(KEY, token, "node", "", "w" + token, node.fingerprint, LEASE);
            boolean hasProof = lastStartable != null && lastStartable.isEndProven && !(node.isOlder && isCalm());
            this.provenToken = hasProof ? lastStartable.token : -1;
            this.settlesAt = node.clock() + (hasProof ? 0 : LEASE.settle());
        }

        long deadBy() {
            return machine == null ? lockEnd : machine.deadline().of(lockEnd, 0);
        }

        boolean runs() {
            return machine != null && !isEnded && node.clock() < deadBy();
        }

        /** Returns whether nothing is left of this term. */
        boolean step() {
            if (node.isFrozen() && machine != null) {
                return false;
            }
            if (!isEnded) {
                followLock();
            }
            if (!isEnded && machine != null) {
                runChild();
            }
            if (node.clock() >= (wait != null ? wait.wakeAt() : machine != null ? machine.wakeAt() : Long.MAX_VALUE)) {
                on(() -> {});
            }
            return isDead || (isEnded && (machine == null || machine.isFreed()));
        }

        private void followLock() {
            if (lock == null && machine != null && !node.isAway && node.clock() < lockEnd - STOP) {
                lock = this; // takes the key back
            }
            if (lock == this) {
                lockEnd = node.clock() + LEASE.nanos();
            } else if (machine == null) {
                end(false);
                return;
            }
            if (machine == null && wait == null && node.clock() >= settlesAt) {
                startable();
            } else if (machine == null && !isCalm() && onceIn(60)) {
                end(true); // hands over without having started
            } else if (lock != this && onceIn(10)) {
                on(() -> machine.lockLost(random.nextBoolean() ? Loss.DISCONNECTED : Loss.REVOKED));
                isEndProven = mutant == ReservationMutant.RELEASES_EARLY && machine.relies();
            }
        }

        private void startable() {
            previousToken = lastStartable == null ? 0 : lastStartable.token;
            lastStartable = this;
            if (node.isOlder
                    || (mutant == ReservationMutant.READS_AT_GRANT && wasFreeAtGrant)
                    || (mutant == ReservationMutant.ONLY_THAT_JOB_WAITS && node == nodes.get(1))) {
                machine = mutant.holder(reserving, stored());
                startedToken = token;
            } else {
                wait = mutant.successor(
                        reserving,
                        ended -> ended == provenToken,
                        mutant.tally(reserving, OptionalLong.of(previousToken), node.memory, node.connectedAt));
            }
        }

        private void runChild() {
            boolean awaitsAnswer = mutant == ReservationMutant.LATE_ANSWER && !machine.isFreed() && !mustStop;
            if ((!runs() && !awaitsAnswer) || (!hasRun && !isCalm() && onceIn(40))) {
                end(!node.isAway);
            } else if (hasOutageGrace) {
                runEndlessChild();
            } else if (hasRun && (now >= FAULTS_END || onceIn(40))) {
                hasRun = false;
                on(() -> machine.onRunsChanged(false, 0));
            } else if (!node.isOlder && now < FAULTS_END && onceIn(hasRun ? 40 : 8)) {
                hasRun = true;
                on(() -> machine.onRunsChanged(true, random.nextInt(5) * MAX / 4));
            } else if (onceIn(1000)) {
                on(machine::shutsDown);
            }
            if (runs() && node.clock() > lockEnd + MAX) {
                seen.add(Seen.LONG_RUN_WITHOUT_LOCK);
            }
        }

        private void runEndlessChild() {
            if (!hasRun && !node.isOlder && onceIn(2)) {
                hasRun = true;
                on(() -> machine.reserveForStop(random.nextInt(1, 5) * MAX / 4));
            } else if (!isCalm() && onceIn(100)) {
                end(!node.isAway);
            } else if (onceIn(1000)) {
                on(machine::shutsDown);
            }
            if (runs() && node.clock() > lockEnd) {
                on(() -> {}); // the timer that is due after a freeze
                seen.add(mustStop ? Seen.STOP_BEYOND_LEASE : Seen.WORK_BEYOND_LEASE);
            }
        }

        void end(boolean isProven) {
            isEnded = true;
            isEndProven = isProven;
            node.memory = isDead ? TallyMachine.Memory.NONE : wait != null ? wait.tally.memory() : node.memory;
            wait = null;
            node.term = null;
            lock = lock == this ? null : lock;
            if (machine != null) {
                on(machine::ended);
            }
        }

        void on(Runnable event) {
            if (node.isFrozen() && machine != null && !isDead) {
                network.add(new Due(now + STEP, () -> on(event)));
            } else if (wait != null) {
                ReservationWait present = wait;
                present.advance(node.clock(), lockEnd);
                event.run();
                present.step().forEach(action -> perform(action, action.isOfTally() ? present.tally : present));
            } else if (machine != null && !isDead) {
                long before = deadBy();
                machine.advance(node.clock(), lockEnd);
                event.run();
                machine.step(0).forEach(action -> perform(action, machine));
                if (!isEnded && deadBy() < Math.min(before, node.clock() + STOP)) {
                    seen.add(Seen.NO_TIME_TO_STOP);
                }
            }
        }

        private void perform(ReservationAction action, Answers asker) {
            if (action instanceof ReservationAction.Read) {
                send(() -> execute(null, asker), () -> asker.failed("timed out"));
            } else if (action instanceof ReservationAction.Write write) {
                send(() -> execute(write, asker), () -> asker.failed("timed out"));
            } else if (action.isOfTally()) {
                send(() -> executeOnTally(action, asker), () -> asker.failed("timed out"));
            } else if (action instanceof ReservationAction.ListUnmarkedNodes) {
                look();
            } else if (action instanceof ReservationAction.Start start) {
                judge(wait.tally);
                startedToken = token;
                wait = null;
                machine = mutant.holder(reserving, start.stored());
                node.lastStarted = this;
            } else if (action instanceof ReservationAction.Lose) {
                mustStop = true;
            } else if (action instanceof ReservationAction.EndTerm) {
                network.add(new Due(now + delay(), () -> {
                    if (!isEnded) {
                        end(!node.isAway);
                    }
                }));
            }
        }

        private void judge(TallyMachine ofWait) {
            long previous = ofWait.previousToken().orElse(previousToken);
            if (previous < previousToken) {
                seen.add(previous < startedToken ? Seen.STARTED_TERM_SKIPPED : Seen.WAITER_SKIPPED);
            }
            if (ofWait.hasAnswer() && ofWait.since() < settlesAt) {
                seen.add(Seen.WAIT_RESUMED);
            }
        }

        private Runnable executeOnTally(ReservationAction action, Answers asker) {
            String text = tally;
            if (action instanceof ReservationAction.WriteTally write
                    && write.expected().equals(text)) {
                tally = write.next();
                return asker::written;
            }
            return () -> asker.found(text);
        }

        /** The node offers its latest look however old that is, so the machine alone must refuse it. */
        private void look() {
            Look shared = node.latestLook;
            if (shared != null && machine.acceptsLook(shared.sentAt())) {
                seen.add(Seen.LOOK_SHARED);
                network.add(new Due(now, () -> on(() -> machine.looked(shared.unmarked()))));
                return;
            }
            long sentAt = node.clock();
            send(
                    () -> {
                        Look look = new Look(sentAt, hasOlderNode ? List.of("older") : List.of());
                        return () -> {
                            node.latestLook = look;
                            machine.looked(look.unmarked());
                        };
                    },
                    () -> machine.lookFailed("timed out"));
        }

        /** Executes a write or a read on the server, and returns its answer. */
        private Runnable execute(ReservationAction.Write write, Answers asker) {
            String text = stored();
            hasLeftCondition |= meetsCondition && asker != machine && lost != null && !lost.equals(read);
            boolean isBlind = write != null
                    && mutant == ReservationMutant.FREES_ANY_TEXT
                    && asker == machine
                    && write.next().isFree();
            if (write == null || !(isBlind || text.equals(write.expected()))) {
                return () -> {
                    read = lost == null ? Reservation.stored(KEY, text) : read;
                    asker.found(text);
                };
            }
            store(write.next());
            if (mutant == ReservationMutant.FINGERPRINT_OF_WAITER && asker == wait) {
                texts.add(write.next().text().replace(write.next().fingerprint(), reserving.fingerprint()));
            }
            if (asker == wait && !write.next().isFree() && !isCalm() && random.nextBoolean()) {
                network.add(new Due(now, node::crash)); // it is the last writer of another node's reservation
            }
            if (asker == wait && write.next().isFree()) {
                seen.add(Seen.SUCCESSOR_FREED);
            } else if (asker == machine && machine.isFreed()) {
                seen.add(Seen.FREED_AGAIN);
            }
            return asker::written;
        }

        @SuppressWarnings("DistinctVarargsChecker")
        private void send(Supplier<Runnable> request, Runnable failure) {
            boolean fails = node.isAway || (!isCalm() && random.nextInt(20) == 0);
            if (fails) {
                network.add(new Due(now + delay(), () -> on(failure)));
            }
            if (!node.isAway) {
                network.add(new Due(now + (fails ? random.nextLong(MAX) : delay()), () -> {
                    Runnable answer = request.get();
                    if (!fails) {
                        long delay = lock == this ? delay() : Math.max(delay(), delay());
                        network.add(new Due(now + delay, () -> on(answer)));
                        if (delay > SECOND && lock != this && random.nextBoolean()) {
                            node.awayUntil = now + 2 * MAX; // a slow answer is often the last one
                        }
                    }
                }));
            }
        }
    }
}
