import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Explores every state of the rules by which a run reserves its key. There is one key, and no limit on time, terms or faults.
 *
 * <p>Each step is optional, so a node that takes none is cut off, and an outage is a time in which no node takes any. The lock itself
 * is taken as correct: a hold is startable after a settle, or on proof that the hold before it has ended.
 */
public final class ReservationModel {
    /** The lease, the settle, the reservation, and the wait for a reservation, in units of time. */
    static final int L = 1, Q = 2, P = 3, W = 4;

    static final String HOLDS = "holds", TWO = "two runs", STOPPED = "no long run survives";
    static final String SURVIVES = "finishes a run, longer than L + P after its last check";
    static final String AT_ONCE = "finds no reservation, and starts", WAITED = "has waited, frees the key and starts";
    static final String PROVEN = "has proof of the end, frees the key and starts";
    static final String WITHDRAWS = "sees an unmarked node, and goes on unreserved",
            YIELDS = "sees an unmarked node, and begins its stop";
    static final String OLD = "is unmarked, and starts",
            PUTS_BACK = "puts the lost reservation back",
            FORCED = "an operator frees the key";
    static final String CUT = "a run is cut before P";
    static final String FREES_AGAIN = "finds a reservation that it has given up, and sends free";
    static final String RESUMES = "reads a reservation, and goes on with an earlier wait";
    static final String REVERTS = "the server goes back to an earlier text of the reservation";
    static final String RESTART_FREES = "a restarted process frees the text that it has read";
    static final String NOTICES = "finds that a clone has freed its reservation, and gives it up";

    /** The words switch on faults, assumptions and mistakes. A check that holds must also have taken the steps in {@code reaches}. */
    record Check(String name, int nodes, String words, String expected, String... reaches) {}

    static Check mutant(String name) {
        return new Check(name, 2, name, TWO);
    }

    static final List<Check> CHECKS = List.of(
            new Check("default", 3, "", HOLDS, AT_ONCE, WAITED, PROVEN),
            new Check("upgrade", 3, "old", HOLDS, OLD, WAITED),
            new Check("every-run", 3, "everyRun", HOLDS, AT_ONCE, WAITED, PROVEN),
            new Check("revived", 3, "revives", HOLDS, FREES_AGAIN),
            new Check("resumed", 3, "resumes", HOLDS, RESUMES, WAITED),
            new Check("restart", 3, "restarts", HOLDS, RESTART_FREES, WAITED),
            new Check("restart-revived", 2, "restarts revives resumes", HOLDS, RESTART_FREES, FREES_AGAIN),
            // These hold under an assumption.
            new Check("reverted-prompt", 2, "resumes reverts prompt", HOLDS, RESUMES, REVERTS),
            new Check("reverted-restored", 2, "resumes reverts restores", HOLDS, RESUMES, REVERTS),
            new Check("old-seen", 3, "old comes seenWithLock", HOLDS, OLD, WITHDRAWS),
            new Check("old-in-outage", 2, "old comes seenInSettle", HOLDS, OLD, YIELDS),
            new Check("lost-restored", 2, "lost restores", HOLDS, WAITED, PUTS_BACK),
            new Check("unreserve", 2, "operator onlyIfDead", HOLDS, FORCED),
            new Check("restart-put-back", 2, "restarts lost restores", HOLDS, RESTART_FREES, PUTS_BACK),
            new Check("clone-renews", 3, "restarts clones renews", HOLDS, RESTART_FREES, NOTICES),
            // The limits: all rules are followed, and two runs overlap all the same.
            new Check("limit-old-away", 2, "old comes", TWO),
            new Check("limit-old-handover", 3, "old comes seenInSettle", TWO),
            new Check("limit-lost", 2, "lost", TWO),
            new Check("limit-reverted", 2, "resumes reverts", TWO),
            new Check("limit-unreserve", 2, "operator", TWO),
            new Check("limit-clone", 2, "restarts clones", TWO),
            // The mistakes.
            new Check("noRenewal", 2, "noRenewal", STOPPED),
            new Check("noLook", 2, "old noLook", TWO),
            new Check("keepsBesideOld", 2, "old comes seenWithLock keepsBesideOld", TWO),
            new Check("yieldsOnlyWithLock", 2, "old comes seenInSettle yieldsOnlyWithLock", TWO),
            new Check("missingIsFree", 2, "lost restores missingIsFree", TWO),
            new Check("anyProof", 3, "anyProof", TWO),
            new Check("reservesLate", 2, "everyRun reservesLate", CUT),
            new Check("freesAgainByName", 2, "revives byName", TWO),
            new Check("freesAgainTooEarly", 2, "revives tooEarly", TWO),
            new Check("resumesAnyText", 2, "resumes anyText", TWO),
            new Check("countsWithoutHold", 2, "resumes withoutHold", TWO),
            new Check("countsWhileAway", 2, "resumes reverts prompt whileAway", TWO),
            new Check("noBind", 2, "restarts noBind", TWO),
            new Check("cachesBind", 2, "restarts cachesBind", TWO),
            new Check("freesBlindly", 2, "restarts freesBlindly", TWO),
            new Check("fingerprintOfWaiter", 2, "restarts lost restores fingerprintOfWaiter", TWO),
            new Check("freesAtOnce", 2, "restarts clones renews freesAtOnce", TWO),
            mutant("unconfirmed"),
            mutant("lateAnswer"),
            mutant("fromAnswer"),
            mutant("sameText"),
            mutant("readsAtGrant"),
            mutant("countsAsStandby"),
            mutant("noMargin"),
            mutant("noSecondLook"),
            mutant("trustsWhileFreeing"),
            mutant("freesBeforeEnd"),
            mutant("freesAnyText"),
            mutant("leaseOnRenewal"),
            mutant("releasesEarly"),
            mutant("onlyThatJobWaits"),
            mutant("onlyHaltWaits"),
            mutant("skipsOwnSettle"));

    static final int STANDBY = 0, SETTLING = 1, WAITING = 2, TERM = 3;
    static final int RESERVE = 1, FREE = 2, CONFIRMED = 3;
    static final int HAS_READ = 1, HAS_BOUND = 2, HAS_WAITED = 3;

    final Check check;
    final Set<String> words;
    final List<Integer> widths = new ArrayList<>();

    final class Node {
        final int phase = field(2), settleAge = field(2), checkAge = field(3), runs = field(1);
        /** Whether it relies on a reservation, how old its trust in it is, and whether its last look found no unmarked node. */
        final int relies = field(1), trustAge = field(3), isClear = field(1);
        /** Its write, and whether the text that it knows is the stored one. Texts never repeat, so a flag is enough. */
        final int write = field(2), writeAge = field(3), knows = field(1);
        /** Its wait for the reservation of another term, and the node + 1 whose end was proven at the grant. */
        final int counts = field(1), waitAge = field(3), proof = field(2);
        /** The node + 1 whose reservation it has read. */
        final int saw = field(2);
        /** Whether a clone has freed its reservation, and it has not noticed that. */
        final int isMisled = field(1);
        /** Only for mistakes. */
        final int memory = field(1);
    }

    final Node[] nodes;
    /** Each is a node + 1, or zero: who has the lock, who was startable last, and who has reserved the key. */
    final int lock = field(2), last = field(2), reservedBy = field(2), hasLastEnded = field(1);
    /** A write whose sender no longer waits for it. The server may still execute it. */
    final int stray = field(2), strayBy = field(2);
    /** Whether the record is missing or outdated, and whether the unmarked node is off the list of connected nodes. */
    final int isLost = field(1), isOldAway = field(1);
    /** How long the text has stood since a startable hold first saw it. No node's memory and no stored tally can say more. */
    final int isTallied = field(1), tally = field(3);
    /** The same for an earlier text of the present reservation, which a replica still has. */
    final int lags = field(1), oldTally = field(3);
    /** How far a restarted process has got with the stored text. */
    final int restart = field(2);
    /** Only for mistakes: the node + 1 whose port was free at some time, and the one whose port the text names wrongly. */
    final int cachedPort = field(2), wrongPort = field(2);

    ReservationModel(Check check) {
        this.check = check;
        this.words = Set.of(check.words.split(" "));
        this.nodes = new Node[check.nodes];
        Arrays.setAll(nodes, n -> new Node());
    }

    /** An unmarked node neither makes a reservation nor reads one. */
    boolean isOld(int n) {
        return has("old") && n == 1;
    }

    /** The other nodes may begin a run without a reservation, as a job with an outlast of 0 does. */
    boolean reservesEveryRun(int n) {
        return has("everyRun") && n == 0;
    }

    /** Rule 2: this is Term.isHeld. */
    boolean isHeld(byte[] s, Node me) {
        return s[me.checkAge] <= L || (s[me.relies] == 1 && s[me.trustAge] <= L + P);
    }

    /** Whether an unmarked node has connected since the last look of this node. */
    boolean isUnaware(byte[] s, int n) {
        return has("old") && s[isOldAway] == 0 && s[nodes[n].isClear] == 1;
    }

    /** Drops the states that the assumptions of a check rule out. */
    boolean isAssumedAway(byte[] s) {
        for (int n = 0; n < nodes.length; n++) {
            Node me = nodes[n];
            if (isUnaware(s, n) && has("seenWithLock") && (s[lock] != n + 1 || s[me.checkAge] > L)) {
                return true; // the holder looks before it loses its lock
            }
            if (isUnaware(s, n) && has("seenInSettle") && s[nodes[1].settleAge] == Q) {
                return true; // the holder looks while the settle of the unmarked node leaves time for a stop
            }
            if (has("restores")
                    && s[isLost] == 1
                    && (s[me.relies] == 1 || s[me.write] == CONFIRMED)
                    && Arrays.stream(nodes).anyMatch(each -> s[each.phase] == WAITING && s[each.saw] == 0)) {
                return true; // the record is back before a successor first reads it
            }
        }
        return false;
    }

    void steps(byte[] s) {
        time(s);
        server(s);
        if (has("restarts")) {
            restartSteps(s);
        }
        for (int n = 0; n < nodes.length; n++) {
            if (isOld(n) && s[isOldAway] == 1) {
                if (has("comes")) {
                    step(n, "connects without a mark", with(s, isOldAway, 0));
                }
                continue;
            }
            if (isOld(n) && s[nodes[n].phase] == STANDBY) {
                step(n, "is unmarked, and leaves", with(s, isOldAway, 1));
            }
            if (has("revives")) {
                revival(s, n);
            }
            lockSteps(s, n);
            successor(s, n);
            if (s[nodes[n].phase] == TERM) {
                runSteps(s, n);
                if (!isOld(n)) {
                    look(s, n);
                    writeSteps(s, n);
                }
            }
        }
    }

    /** A run is dead by its deadline, by its stop, the halt or the guard. */
    void time(byte[] s) {
        byte[] t = s.clone();
        for (int n = 0; n < nodes.length; n++) {
            Node me = nodes[n];
            if (has("renews") && owesRenewal(s, n)) {
                return;
            }
            age(t, me.settleAge, s[me.phase] == SETTLING, Q);
            age(t, me.checkAge, s[me.phase] >= WAITING, L + P + 1);
            age(t, me.trustAge, s[me.relies] == 1, L + P + 1);
            age(t, me.writeAge, s[me.write] == RESERVE || s[me.write] == CONFIRMED, P + 1);
            age(t, me.waitAge, s[me.counts] == 1, W);
            if (reservesEveryRun(n) && s[me.runs] == 1 && !isHeld(t, me) && t[me.checkAge] <= L + P) {
                reached.add(CUT);
            }
            if (has("lateAnswer") && s[me.write] != 0 && !isHeld(t, me)) {
                t[me.runs] = 0;
            } else if (!isHeld(t, me) && !(has("onlyHaltWaits") && s[me.runs] == 1 && t[me.checkAge] <= L + P)) {
                t = ended(t, n);
            }
        }
        age(t, tally, s[isTallied] == 1, W);
        age(t, oldTally, s[lags] == 1 && has("whileAway"), W);
        step(-1, "time passes", with(t, restart, s[restart] == HAS_BOUND ? HAS_WAITED : s[restart]));
    }

    /** A holder without its lock renews five times a lease. So if it is connected, it does so before a unit of time has passed. */
    boolean owesRenewal(byte[] s, int n) {
        Node me = nodes[n];
        boolean isAtRisk = s[me.isMisled] == 1 || (s[restart] >= HAS_BOUND && s[reservedBy] == n + 1);
        return isAtRisk && s[lock] != n + 1 && (s[me.relies] == 1 || s[me.write] == CONFIRMED);
    }

    /**
     * Rules 12 to 14. A process may start at any time, so this includes each further look. A node has its port during each of its
     * terms, even if it is frozen, and each term may get the same port again. On a clone, every port is free.
     */
    void restartSteps(byte[] s) {
        int named = s[wrongPort] != 0 ? s[wrongPort] : s[reservedBy];
        if (s[restart] != 0) {
            step(-1, "the restarted process gives up", with(s, restart, 0));
        }
        if (s[restart] == 0 && named != 0) {
            step(-1, "a restarted process reads the reservation", with(s, restart, HAS_READ));
        } else if (s[restart] == HAS_READ) {
            if (s[nodes[named - 1].phase] != TERM || s[cachedPort] == named || has("clones") || has("noBind")) {
                step(-1, "it binds the port", with(s, restart, HAS_BOUND, cachedPort, has("cachesBind") ? named : 0));
            }
        } else if (s[restart] == HAS_WAITED || (s[restart] == HAS_BOUND && has("freesAtOnce"))) {
            byte[] t = with(stored(s, 0), restart, 0);
            boolean misleads = has("renews") && named != 0 && s[nodes[named - 1].phase] == TERM;
            step(-1, RESTART_FREES, misleads ? with(t, nodes[named - 1].isMisled, 1) : t);
        }
        for (int n = 0; n < nodes.length; n++) {
            Node me = nodes[n];
            if (s[me.isMisled] == 1) { // rule 3; a stop takes until the next unit of time
                byte[] t = with(abandoned(s, n), me.isMisled, 0);
                boolean stops = s[me.checkAge] > L && s[me.relies] == 1;
                t = stops ? with(t, me.trustAge, L + P) : with(t, me.relies, 0, me.trustAge, 0);
                step(n, NOTICES, isHeld(t, me) ? t : ended(t, n));
            }
        }
    }

    void server(byte[] s) {
        step(-1, "the server drops the lock", unlocked(s));
        if (s[stray] != 0) {
            step(-1, "the server executes a stray write", stored(with(s, stray, 0, strayBy, 0), s[strayBy]));
        }
        if (has("lost")) { // a successor that waits may take its key back, so it need not settle again
            step(-1, "the server loses its data", with(unlocked(stored(s, 0)), isLost, 1, last, 0, hasLastEnded, 0));
            step(-1, "the record is deleted", with(stored(s, 0), isLost, 1));
        }
        if (s[lags] == 1) {
            step(-1, "the replica catches up", with(s, lags, 0, oldTally, 0));
            byte[] t = with(unlocked(stored(s, s[reservedBy])), isLost, 1, lags, 0, oldTally, 0);
            step(-1, REVERTS, with(t, isTallied, 1, tally, s[oldTally]));
        }
        if (has("operator")
                && s[reservedBy] != 0
                && s[lock] != s[reservedBy]
                && !(has("onlyIfDead") && s[nodes[s[reservedBy] - 1].phase] == TERM)) {
            step(-1, FORCED, stored(s, 0));
        }
    }

    /** Rules 7 and 8. A stop takes until the next unit of time. */
    void look(byte[] s, int n) {
        Node me = nodes[n];
        if (has("old") && s[isOldAway] == 1) {
            step(n, "sees no unmarked node", with(s, me.isClear, 1));
        } else if (isUnaware(s, n)) {
            byte[] t = with(abandoned(s, n), me.isClear, 0);
            boolean hasLock = s[me.checkAge] <= L;
            if (s[me.relies] == 0 || has("keepsBesideOld") || (has("yieldsOnlyWithLock") && !hasLock)) {
                step(n, "sees an unmarked node", t);
            } else if (hasLock) {
                step(n, WITHDRAWS, with(t, me.relies, 0, me.trustAge, 0));
            } else {
                step(n, YIELDS, with(t, me.trustAge, L + P));
            }
        }
    }

    /** Rule 9. Within its term, a node frees by rule 4. Two processes may have the same name. */
    void revival(byte[] s, int n) {
        if (s[reservedBy] == 0) {
            step(n, "has its last free lost by the server", stored(s, n + 1));
        } else if ((s[reservedBy] == n + 1 || has("byName"))
                && (s[nodes[n].phase] != TERM || (has("tooEarly") && s[lock] != n + 1))) {
            step(n, FREES_AGAIN, with(s, stray, FREE, strayBy, 0));
        }
    }

    void lockSteps(byte[] s, int n) {
        Node me = nodes[n];
        int phase = s[me.phase];
        if (phase == STANDBY && s[lock] == 0) {
            int memory = has("readsAtGrant") ? (s[reservedBy] == 0 ? 1 : 0) : s[me.memory];
            step(n, "gets the lock", with(s, lock, n + 1, me.phase, SETTLING, me.memory, memory));
        } else if (phase == SETTLING) {
            byte[] t = with(s, me.phase, WAITING, me.settleAge, 0, last, n + 1, hasLastEnded, 0);
            if (s[me.settleAge] == Q) {
                step(n, "has settled", t);
            } else if (has("skipsOwnSettle") && s[me.memory] == 1) {
                step(n, "skips the settle, because its own copy has stopped", t);
            }
            if (s[hasLastEnded] == 1) {
                step(n, "is startable by evidence or a certificate", with(t, me.proof, s[last]));
            }
        } else if (phase >= WAITING) {
            if (s[me.checkAge] <= L && (s[lock] == n + 1 || s[lock] == 0)) { // includes taking a key back
                step(n, "has a check confirmed", with(s, lock, n + 1, me.checkAge, 0, me.trustAge, 0));
            }
            if (has("releasesEarly") && s[lock] != n + 1 && s[last] == n + 1 && s[me.relies] == 1) {
                step(n, "releases its lost hold, to claim the key again", with(s, hasLastEnded, 1));
            }
            step(n, "dies or stops", ended(s, n));
        }
    }

    /** Rules 5, 6 and 10. */
    void successor(byte[] s, int n) {
        Node me = nodes[n];
        boolean isNews = s[reservedBy] != 0 && s[me.knows] == 0 && !isOld(n);
        if (isNews && (s[me.phase] == WAITING || (has("countsAsStandby") && s[me.phase] == STANDBY))) {
            int saw = has("lost") ? s[reservedBy] : 0;
            byte[] t = with(s, me.knows, 1, me.counts, 1, me.saw, saw, isTallied, has("resumes") ? 1 : 0);
            step(n, s[tally] > 0 ? RESUMES : "reads a reservation, and counts from now", with(t, me.waitAge, s[tally]));
        }
        if (isNews && has("withoutHold") && s[me.phase] == STANDBY) {
            step(n, "gets the answer to a read after its hold has ended, and counts", with(s, isTallied, 1));
        }
        if (s[me.phase] != WAITING) {
            return;
        }
        byte[] t =
                with(s, me.phase, TERM, me.knows, 0, me.counts, 0, me.waitAge, 0, me.proof, 0, me.saw, 0, me.memory, 0);
        if (isOld(n)) {
            step(n, OLD, t);
        } else if (s[isLost] == 1 && s[me.saw] != 0 && !has("missingIsFree")) {
            step(n, PUTS_BACK, with(stored(s, s[me.saw]), wrongPort, has("fingerprintOfWaiter") ? n + 1 : 0));
        } else if (s[reservedBy] == 0 || (has("readsAtGrant") && s[me.memory] == 1)) {
            step(n, AT_ONCE, t);
        } else if (has("onlyThatJobWaits") && s[reservedBy] != n + 1) {
            step(n, "has a loop or a renamed job under the key, and starts", t);
        } else if (s[me.proof] == s[reservedBy] || (has("anyProof") && s[me.proof] != 0)) {
            step(n, PROVEN, stored(t, 0));
        } else if (s[me.waitAge] >= (has("noMargin") ? P : W) && (s[me.knows] == 1 || has("noSecondLook"))) {
            step(n, WAITED, stored(t, 0));
        }
    }

    /** A run may begin at any time, with or without a reservation. That covers all schedules, retries, runs by hand and loops. */
    void runSteps(byte[] s, int n) {
        Node me = nodes[n];
        if (s[me.runs] == 1) {
            step(n, s[me.checkAge] > L + P ? SURVIVES : "finishes a run", with(s, me.runs, 0));
        } else if (isHeld(s, me) && (!reservesEveryRun(n) || s[me.relies] == 1 || has("reservesLate"))) {
            step(n, "begins a run", with(s, me.runs, 1));
        }
    }

    /** Rules 1, 3 and 4. */
    void writeSteps(byte[] s, int n) {
        Node me = nodes[n];
        int write = s[me.write];
        if (write == 0 && isHeld(s, me)) { // it may read first, so its write names the stored text
            boolean isClear = !has("old") || s[me.isClear] == 1 || has("noLook");
            if (isClear && !(has("noRenewal") && s[me.checkAge] > 0) && !has("onlyHaltWaits")) {
                byte[] t = with(s, me.write, RESERVE);
                step(n, "sends a reservation", has("unconfirmed") ? with(t, me.relies, 1, me.trustAge, 0) : t);
            }
            // Under its lease, a run may go on unreserved.
            boolean mayFree = s[me.runs] == 0 || (s[me.checkAge] <= L && !reservesEveryRun(n));
            if (s[reservedBy] == n + 1 && (mayFree || has("freesBeforeEnd"))) {
                byte[] t = with(s, me.write, FREE);
                if (mayFree && !has("trustsWhileFreeing")) {
                    t = with(t, me.relies, 0, me.trustAge, 0);
                }
                step(n, "sends free", isHeld(t, me) ? t : ended(t, n));
            }
        } else if (write == RESERVE) {
            step(
                    n,
                    "has its reservation stored",
                    with(stored(s, n + 1), me.write, CONFIRMED, me.writeAge, s[me.writeAge]));
        } else if (write == FREE) {
            step(n, "has its free stored", stored(s, 0));
        } else if (write == CONFIRMED) {
            int ofWrite = (has("fromAnswer") ? 0 : s[me.writeAge]) + (has("leaseOnRenewal") ? 0 : L);
            int age = Math.min(ofWrite, s[me.checkAge]);
            step(n, "gets the answer", with(s, me.write, 0, me.writeAge, 0, me.relies, 1, me.trustAge, age));
        }
        if (write != 0) {
            step(n, "gives up its write", abandoned(s, n));
        }
    }

    /** Stores a new text. Each write that names the former text will fail, so it is dropped. */
    byte[] stored(byte[] s, int by) {
        if (has("sameText") && by != 0 && by == s[reservedBy] && s[stray] == 0) {
            return s.clone();
        }
        byte[] t = with(s, reservedBy, by, isLost, 0, wrongPort, 0);
        t[restart] = has("freesBlindly") && s[restart] >= HAS_BOUND ? s[restart] : 0;
        if (by != 0) {
            t[nodes[by - 1].isMisled] = 0;
        }
        if (by != s[reservedBy]) {
            t = with(t, lags, 0, oldTally, 0);
        } else if (has("reverts") && s[lags] == 0 && s[isTallied] == 1 && !(has("prompt") && s[tally] > 0)) {
            t = with(t, lags, 1, oldTally, s[tally]);
        }
        if (by != s[reservedBy] || !has("anyText")) {
            t = with(t, isTallied, 0, tally, 0);
        }
        if (!(has("freesAnyText") && s[stray] == FREE)) {
            t = with(t, stray, 0, strayBy, 0);
        }
        for (Node each : nodes) {
            t[each.knows] = 0;
            if (!has("noSecondLook")) {
                t[each.counts] = t[each.waitAge] = 0;
            }
            if (t[each.write] != CONFIRMED) {
                t[each.write] = t[each.writeAge] = 0;
            }
        }
        return t;
    }

    byte[] abandoned(byte[] s, int n) {
        int write = s[nodes[n].write];
        byte[] t = with(s, nodes[n].write, 0, nodes[n].writeAge, 0);
        return write == RESERVE || write == FREE ? with(t, stray, write, strayBy, write == FREE ? 0 : n + 1) : t;
    }

    byte[] ended(byte[] s, int n) {
        Node me = nodes[n];
        byte[] t = abandoned(s, n);
        Arrays.fill(t, me.phase, me.memory + 1, (byte) 0);
        t[me.memory] = (byte) (has("skipsOwnSettle") && s[me.phase] == TERM ? 1 : 0);
        return with(t, lock, s[lock] == n + 1 ? 0 : s[lock], hasLastEnded, s[last] == n + 1 ? 1 : s[hasLastEnded]);
    }

    byte[] unlocked(byte[] s) {
        Node holder = s[lock] == 0 ? null : nodes[s[lock] - 1];
        boolean settles = holder != null && s[holder.phase] == SETTLING;
        return settles ? with(s, lock, 0, holder.phase, STANDBY, holder.settleAge, 0) : with(s, lock, 0);
    }

    // The search. It visits the nearest states first, so a counterexample is a shortest one.

    record Packed(long low, long high) {}

    record Visit(Packed state, Visit from, int node, String what) {}

    final Set<Packed> seen = new HashSet<>();
    final Deque<Visit> queue = new ArrayDeque<>();
    final Set<String> reached = new HashSet<>();
    Visit present, overlap;

    void step(int node, String what, byte[] t) {
        if (isAssumedAway(t)) {
            return;
        }
        reached.add(what);
        long[] bits = new long[2];
        for (int i = 0; i < t.length; i++) {
            bits[i % 2] = bits[i % 2] << widths.get(i) | t[i];
        }
        Visit next = new Visit(new Packed(bits[0], bits[1]), present, node, what);
        // Multiplying by an odd number loses nothing, and spreads the hashes.
        if (seen.add(new Packed(bits[0] * 0x9E3779B97F4A7C15L, bits[1] * 0xC2B2AE3D27D4EB4FL))) {
            queue.add(next);
            if (Arrays.stream(nodes).filter(each -> t[each.runs] == 1).count() > 1) {
                overlap = next;
            }
        }
    }

    String explore() {
        step(-1, "", new byte[widths.size()]);
        while (overlap == null && (present = queue.poll()) != null) {
            long[] bits = {present.state.low, present.state.high};
            byte[] s = new byte[widths.size()];
            for (int i = s.length - 1; i >= 0; i--) {
                s[i] = (byte) (bits[i % 2] & (1 << widths.get(i)) - 1);
                bits[i % 2] >>>= widths.get(i);
            }
            steps(s);
        }
        if (overlap != null) {
            return TWO;
        }
        if (reached.contains(CUT)) {
            return CUT;
        }
        return !reached.contains(SURVIVES)
                ? STOPPED
                : reached.containsAll(List.of(check.reaches)) ? HOLDS : "misses a step";
    }

    int field(int width) {
        widths.add(width);
        return widths.size() - 1;
    }

    boolean has(String word) {
        return words.contains(word);
    }

    static void age(byte[] t, int field, boolean grows, int most) {
        t[field] = (byte) (grows ? Math.min(most, t[field] + 1) : t[field]);
    }

    static byte[] with(byte[] s, int... pairs) {
        byte[] t = s.clone();
        for (int i = 0; i < pairs.length; i += 2) {
            t[pairs[i]] = (byte) pairs[i + 1];
        }
        return t;
    }

    public static void main(String[] names) {
        int failed = 0;
        for (Check check : CHECKS) {
            if (names.length > 0 && !List.of(names).contains(check.name)) {
                continue;
            }
            ReservationModel model = new ReservationModel(check);
            String result = model.explore();
            Deque<String> way = new ArrayDeque<>();
            for (Visit at = model.overlap; at != null && at.from != null; at = at.from) {
                way.push("        " + (at.node < 0 ? "" : (char) ('A' + at.node) + " ") + at.what);
            }
            boolean isRight = result.equals(check.expected);
            failed += isRight ? 0 : 1;
            System.out.printf(
                    "%-5s %-26s %-21s %7d states%s%n",
                    isRight ? "ok" : "WRONG",
                    check.name,
                    result,
                    model.seen.size(),
                    way.isEmpty() ? "" : ", " + way.size() + " steps");
            if (names.length > 0 || !isRight) {
                way.forEach(System.out::println);
            }
        }
        System.exit(failed == 0 ? 0 : 1);
    }
}
