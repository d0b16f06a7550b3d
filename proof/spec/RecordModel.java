import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Explores every state of the record protocol for one key, the nearest states first.
 *
 * <p>{@code java RecordModel.java} checks all configurations. {@code java RecordModel.java NAME} checks one and prints the way to a
 * broken promise. record.md has the rules, and lists what the model leaves out.
 */
public final class RecordModel {
    /** The lease, and the time for which a record has to stand still, in ticks. Ages stop growing at Q. */
    static final int L = 1, Q = 2;

    static final String HOLDS = "holds", TWO = "two copies", FALLS = "a token falls";

    /** The words switch on faults and mistakes. A check that holds must also have taken the steps in {@code reaches}. */
    record Check(String name, int nodes, int runsOfNode, int highestToken, String words, String expected, String... reaches) {}

    static final String CLEAN = "takes a free key", DEAD = "takes the key of a run that is over", WAITED = "takes an unsealed key";
    static final String FENCES = "fences a run", STANDS_IN = "creates a stand-in", AFTER_RESTORE = "starts after the restore";
    static final String AFTER_FOREIGN = "takes the key from the foreign elector", FOREIGN_TAKES = "the foreign elector takes a held key";
    static final String CERTIFIED = "takes a key on a certificate", BACK = "seals its key again";

    static final List<Check> CHECKS = List.of(
            // A holder takes its key back, and three mistakes in that.
            new Check("back", 2, 2, 2, "late delete back", HOLDS, BACK, DEAD, WAITED),
            new Check("back-stale", 2, 1, 2, "late stale delete edit back", HOLDS, BACK, DEAD, WAITED),
            new Check("back-certificates", 2, 1, 2, "kill delete back", HOLDS, BACK, CERTIFIED),
            new Check("back-restore", 2, 1, 2, "delete restore back", HOLDS, BACK, AFTER_RESTORE),
            new Check("createsSealed", 2, 1, 2, "late delete back createsSealed", TWO),
            new Check("sealsAfterDeadline", 2, 1, 2, "delete back sealsAfterDeadline", TWO),
            new Check("overForgetsMove", 2, 2, 2, "delete back overForgetsMove", TWO),
            new Check("plain", 2, 2, 3, "late stale", HOLDS, CLEAN, DEAD, WAITED, FENCES, STANDS_IN),
            new Check("deletions", 2, 1, 3, "late stale delete edit", HOLDS, CLEAN, DEAD, WAITED, FENCES, STANDS_IN),
            new Check("deletions-2-runs", 2, 2, 2, "late delete edit", HOLDS, CLEAN, DEAD, WAITED, FENCES, STANDS_IN),
            new Check("deletions-3-nodes", 3, 1, 2, "delete edit", HOLDS, CLEAN, DEAD, WAITED, FENCES, STANDS_IN),
            new Check("restore", 2, 1, 2, "late stale restore", HOLDS, CLEAN, DEAD, AFTER_RESTORE),
            new Check("restore-deletions", 2, 1, 2, "delete restore", HOLDS, CLEAN, DEAD, AFTER_RESTORE),
            new Check("shared", 2, 1, 3, "late stale foreign", HOLDS, CLEAN, AFTER_FOREIGN, FOREIGN_TAKES),
            new Check("certificates", 2, 1, 3, "late stale kill", HOLDS, CLEAN, DEAD, CERTIFIED),
            new Check("certificates-deletions", 2, 1, 2, "late kill delete edit", HOLDS, WAITED, CERTIFIED),
            new Check("certificates-3-nodes", 3, 1, 3, "kill", HOLDS, CLEAN, DEAD, CERTIFIED),
            new Check("certificates-restore", 2, 1, 2, "kill restore", HOLDS, AFTER_RESTORE, CERTIFIED),
            new Check("certificates-shared", 2, 1, 3, "late kill foreign", HOLDS, AFTER_FOREIGN, CERTIFIED),
            // The rules of the tables, moved to records as they are.
            new Check("table-rules", 2, 1, 3, "late stale absenceFrees heartbeatAlone newKeyIsFree", HOLDS, CLEAN, DEAD),
            new Check("table-rules-deletions", 2, 1, 2, "delete absenceFrees heartbeatAlone newKeyIsFree", TWO),
            // One mistake each. The first two are harmless while a run ends with its lease, so they need a second one.
            new Check("beatCreates", 2, 1, 2, "late beatCreates runRevives", TWO),
            new Check("beatIgnoresOver", 2, 1, 2, "late beatIgnoresOver runRevives", TWO),
            new Check("heartbeatAlone", 2, 1, 2, "delete heartbeatAlone", TWO),
            new Check("tornView", 2, 1, 2, "stale delete tornView", TWO),
            new Check("trustFromReceipt", 2, 1, 2, "stale trustFromReceipt", TWO),
            new Check("runRevives", 2, 1, 2, "late restore runRevives", TWO),
            new Check("overEarly", 2, 1, 2, "overEarly", TWO),
            new Check("takeUnconditional", 2, 1, 2, "late takeUnconditional", TWO),
            new Check("versionsRepeat", 2, 1, 2, "late delete versionsRepeat", TWO),
            new Check("tokenPlusOne", 2, 1, 2, "delete tokenPlusOne", FALLS),
            new Check("releaseEarly", 2, 1, 2, "releaseEarly", TWO),
            new Check("tokenRunsAgain", 2, 1, 2, "stale tokenRunsAgain", TWO),
            new Check("waitsOneLease", 2, 1, 2, "waitsOneLease", TWO),
            new Check("fenceUnconditional", 2, 1, 2, "fenceUnconditional", TWO),
            new Check("absenceFrees", 2, 1, 2, "delete absenceFrees", TWO),
            new Check("newKeyIsFree", 2, 1, 2, "delete newKeyIsFree", TWO),
            new Check("noSeal", 2, 1, 2, "edit noSeal", TWO),
            new Check("sealWithoutTime", 2, 1, 2, "foreign sealWithoutTime", TWO),
            new Check("sharedNotRenewed", 2, 1, 2, "foreign sharedNotRenewed", TWO),
            new Check("announcesEveryClaim", 2, 1, 2, "kill announcesEveryClaim", TWO),
            new Check("grantIgnoresAnnouncement", 2, 1, 2, "kill grantIgnoresAnnouncement", TWO),
            new Check("certificateEndsRun", 2, 1, 2, "kill certificateEndsRun", TWO),
            new Check("certificateFreesUnsealedKey", 2, 1, 2, "kill foreign certificateFreesUnsealedKey", TWO),
            // The stated limits.
            new Check("limit-quick-restore", 2, 1, 2, "restore noOutage", TWO),
            new Check("limit-shared-deleted", 2, 1, 2, "foreign delete", TWO));

    // A run's record. A stand-in has another birth, so no heartbeat changes it.
    static final int ABSENT = 0, ALIVE = 1, STAND_IN = 2, OVER = 3;
    // The key's record. The last three are unsealed: new, with an empty holder, or written by the foreign elector.
    static final int FREE = 1, HELD = 2, NEW = 3, EMPTIED = 4, FOREIGN = 5;
    // A write to the key that is under way. Its version is that of the live record, of the backup, of both or of neither.
    static final int TAKE = 1, RELEASE = 2, LIVE = 1, SAVED = 2;

    /** A state is an array of small numbers. These classes hold places in it. */
    final class Store {
        final int[] run = fields(runs, 2), runAge = fields(runs, 2);
        /** The node + 1 whose process the key names. An edit and the foreign elector leave it in place. */
        final int announced = field(2);
        final int key = field(3), holder = field(2), token = field(2), keyAge = field(2);
    }

    final class Node {
        /** The present run + 1, and the age of its last heartbeat. */
        final int run = field(runs < 4 ? 2 : 3), lease = field(2);
        /** The hold, the age of the heartbeat that it rests on, and the last token that was granted or given back. */
        final int token = field(2), holdRun = field(2), holdAge = field(2), child = field(1), last = field(2);
        /** A further run + 1 to which the hold was written, and whether the write creates the key. */
        final int alsoRun = has("back") ? field(3) : zero, creates = has("back") ? field(1) : zero;
        /** A write that is under way. */
        final int write = field(2), writeRun = field(2), writeToken = field(2), matches = field(2);
        /** A view that is under way and shows the key as this run's. */
        final int viewToken = field(2), viewAge = field(2);
        /** Whether the process is dead, whether the first claim's child dies with it, and whether the write and the view name it. */
        final int dead = field(1), mortal = field(1), writeNames = field(1), viewNames = field(1);
    }

    final Check check;
    final Set<String> words;
    final int runs, still;
    final boolean late, stale, deletes, edits, restores, foreign, kills;
    final List<Integer> widths = new ArrayList<>();
    final Store live, backup;
    final Node[] nodes;
    /** {@code written[i]} is the highest token that was written at least i ticks ago. Clocks have passed the oldest. */
    final int[] written;
    /** The highest token that ran, and where. The phase of the backup: none, taken, restored. */
    final int ran, ranBy, phase, outage, foreignWorks;
    /** A field that stays 0, for what a configuration does not use. */
    final int zero;

    RecordModel(Check check) {
        this.check = check;
        words = Set.of(check.words.split(" "));
        runs = check.nodes * check.runsOfNode;
        still = has("waitsOneLease") ? L : Q;
        late = has("late");
        stale = has("stale");
        deletes = has("delete");
        edits = has("edit");
        restores = has("restore");
        foreign = has("foreign");
        kills = has("kill");
        live = new Store();
        backup = restores ? new Store() : live;
        zero = field(1);
        nodes = new Node[check.nodes];
        Arrays.setAll(nodes, n -> new Node());
        written = fields(Q + 1, 2);
        ran = field(2);
        ranBy = field(2);
        phase = field(2);
        outage = field(2);
        foreignWorks = field(2);
        width = widths.stream().mapToInt(each -> each).toArray();
    }

    boolean has(String word) {
        return words.contains(word);
    }

    // The protocol. Each step is optional, so a node may hang, lose a reply or die anywhere.

    void steps(byte[] s) {
        present = s;
        tick(s);
        for (int n = 0; n < nodes.length; n++) {
            localSteps(s, n);
            if (s[outage] == 0) {
                runSteps(s, n);
                keySteps(s, n);
            }
        }
        if (s[outage] == 0) {
            stepsOfAnybody(s);
            faults(s);
            foreignSteps(s);
        }
    }

    void localSteps(byte[] s, int n) {
        Node me = nodes[n];
        if (s[me.run] != 0) {
            step(n, "ends its run", with(s, me.run, 0));
        }
        if (kills && s[me.dead] == 0) {
            step(n, "is killed", with(s, me.dead, 1, me.run, 0, me.child, s[me.mortal] == 1 ? 0 : s[me.child], me.mortal, 0));
            if (s[me.token] == 0) {
                step(n, "has another claim come first", with(s, me.mortal, 1 - s[me.mortal]));
            }
        }
        if (has("back") && s[me.child] == 0 && s[me.token] != 0) {
            step(n, "gives its hold up", with(s, me.token, 0));
        }
        if (s[me.child] == 1) {
            step(n, "stops the child", with(s, me.child, 0));
        } else if (s[me.token] != 0 && s[me.holdAge] < L) {
            byte[] t = with(s, me.child, 1, ran, s[me.token], ranBy, n);
            tokenFell = s[me.token] < s[ran] || (s[me.token] == s[ran] && s[ranBy] != n);
            step(n, s[phase] == 2 ? AFTER_RESTORE : "starts the child", t);
        }
        if (s[me.viewToken] != 0) {
            int age = has("trustFromReceipt") ? 0 : has("tornView") ? s[me.lease] : s[me.viewAge];
            trust(s, n, s[me.viewToken], age, s[me.viewNames], "reads an old view");
        }
    }

    /** Rules 1 and 2. */
    void runSteps(byte[] s, int n) {
        Node me = nodes[n];
        int r = s[me.run] - 1;
        if (r < 0) {
            for (int i = n * check.runsOfNode; i < (n + 1) * check.runsOfNode && s[me.dead] == 0; i++) {
                if (isForgotten(s, me, i)) {
                    step(n, "begins a run", with(s, me.run, i + 1, me.lease, 0, live.run[i], ALIVE, live.runAge[i], 0));
                    break;
                }
            }
            return;
        }
        int state = s[live.run[r]];
        if (state == ALIVE || (state == ABSENT && has("beatCreates")) || (state == OVER && has("beatIgnoresOver"))) {
            byte[] t = with(s, me.lease, 0, live.run[r], ALIVE, live.runAge[r], has("fenceUnconditional") ? s[live.runAge[r]] : 0);
            if (has("heartbeatAlone") && s[me.token] != 0 && s[me.holdRun] == r) {
                t[me.holdAge] = 0;
            }
            step(n, "beats", t);
        }
    }

    /** Nothing refers to such a run, so its record no longer matters, and a new run may use its place. */
    boolean isForgotten(byte[] s, Node me, int r) {
        return s[me.run] != r + 1
                && !(s[me.token] != 0 && s[me.holdRun] == r)
                && s[me.alsoRun] != r + 1
                && !(s[me.write] == TAKE && s[me.writeRun] == r)
                && !(s[live.key] == HELD && s[live.holder] == r)
                && !(s[backup.key] == HELD && s[backup.holder] == r);
    }

    void keySteps(byte[] s, int n) {
        Node me = nodes[n];
        int r = s[me.run] - 1, key = s[live.key];
        if (s[me.write] != 0 && ((s[me.matches] & LIVE) != 0 || (has("takeUnconditional") && s[me.write] == TAKE))) {
            step(n, "has its late write executed", execute(s, me));
        }
        if (s[me.creates] == 1 && key == ABSENT) {
            step(n, "has its late creation executed", execute(s, me));
        }
        if (r < 0) {
            return;
        }
        takeBack(s, n, r);
        if (key == HELD && s[live.holder] == r) {
            ownKeySteps(s, n, r);
            return;
        }
        // Rules 5 and 11.
        int holder = s[live.run[s[live.holder]]];
        boolean isCertified = s[live.announced] != 0 && s[nodes[s[live.announced] - 1].dead] == 1;
        String why = key == FREE ? CLEAN
                : isCertified && (key == HELD || has("certificateFreesUnsealedKey")) ? CERTIFIED
                : key == HELD && (holder == OVER || (holder == ABSENT && has("absenceFrees"))) ? DEAD
                : key >= NEW && s[live.keyAge] >= still ? (key == FOREIGN ? AFTER_FOREIGN : WAITED)
                : null;
        int token = 1 + (has("tokenPlusOne") ? s[live.token] : Math.max(s[live.token], Math.max(s[me.last], s[written[Q]])));
        if (why != null && s[me.token] == 0 && token <= check.highestToken) {
            send(with(s, me.write, TAKE, me.writeRun, r, me.writeToken, token, me.writeNames, names(s, me)), n, why);
        }
    }

    /** Rule 13: a trusted hold replaces an unsealed key, or its own key that names an earlier run. */
    void takeBack(byte[] s, int n, int r) {
        Node me = nodes[n];
        int key = s[live.key];
        boolean isOwn = key == HELD && s[live.token] == s[me.token] && s[live.holder] == s[me.holdRun] && s[me.holdRun] != r;
        boolean creates = key == ABSENT && has("createsSealed");
        if (has("back") && s[me.token] != 0 && (s[me.holdAge] <= L || has("sealsAfterDeadline")) && (key >= NEW || isOwn || creates)) {
            byte[] t = with(s, me.write, TAKE, me.writeRun, r, me.writeToken, s[me.token], me.writeNames, names(s, me));
            send(with(t, me.alsoRun, r == s[me.holdRun] ? s[me.alsoRun] : r + 1, me.creates, creates ? 1 : 0), n, BACK);
        }
    }

    /** Rule 10. */
    int names(byte[] s, Node me) {
        return has("announcesEveryClaim") ? 1 : s[me.mortal];
    }

    void ownKeySteps(byte[] s, int n, int r) {
        Node me = nodes[n];
        int token = s[live.token];
        if (s[live.run[r]] == ALIVE) { // rule 3
            int age = has("fenceUnconditional") ? s[me.lease] : s[live.runAge[r]];
            if (foreign && !has("sharedNotRenewed")) {
                age = Math.max(age, s[live.keyAge]);
            }
            int names = Integer.signum(s[live.announced]);
            trust(s, n, token, age, names, "reads a view");
            if (stale) {
                step(n, "has a view made for it", with(s, me.viewToken, token, me.viewAge, age, me.viewNames, names));
            }
        }
        if (foreign && s[me.token] == token) {
            step(n, "renews the shared key", changed(with(s, live.keyAge, 0)));
        }
        if (s[me.child] == 0 || has("releaseEarly")) { // rule 6
            byte[] t = with(s, me.write, RELEASE, me.writeRun, 0, me.writeToken, token, me.last, Math.max(token, s[me.last]));
            t[me.writeNames] = 0;
            t[me.token] = s[me.child] == 0 ? 0 : t[me.token];
            send(t, n, "releases the key");
        }
    }

    /** Rule 3: a view shows the key as this run's, and a heartbeat that was sent {@code age} ticks ago. */
    void trust(byte[] s, int n, int token, int age, int names, String label) {
        Node me = nodes[n];
        int r = s[me.run] - 1;
        if (s[me.token] == token && s[me.alsoRun] == r + 1) {
            step(n, label + " of its new run", with(s, me.holdRun, r, me.alsoRun, 0, me.holdAge, Math.min(age, s[me.holdAge])));
        } else if (s[me.token] == token && s[me.holdRun] == r) {
            step(n, label, with(s, me.holdAge, Math.min(age, s[me.holdAge])));
        } else if (s[me.token] == 0 && (token > s[me.last] || has("tokenRunsAgain"))
                && (names == names(s, me) || has("grantIgnoresAnnouncement"))) {
            step(n, label + " and is granted the key", with(s, me.token, token, me.holdRun, r, me.holdAge, age, me.last, token));
        }
    }

    void send(byte[] t, int n, String label) {
        Node me = nodes[n];
        t[me.matches] = (byte) (LIVE | (t[phase] == 1 && isSaved(t) ? SAVED : 0));
        step(n, label, late ? t : execute(t, me));
    }

    /** Equal content counts as the same version. That lets more late writes succeed than a real store would. */
    boolean isSaved(byte[] s) {
        return s[live.key] == s[backup.key] && s[live.holder] == s[backup.holder] && s[live.token] == s[backup.token];
    }

    byte[] execute(byte[] s, Node me) {
        byte[] t = with(s, live.key, s[me.write] == TAKE ? HELD : FREE, live.holder, s[me.writeRun], live.keyAge, 0);
        t[live.token] = s[me.writeToken];
        t[live.announced] = (byte) (s[me.writeNames] * (List.of(nodes).indexOf(me) + 1));
        t[written[0]] = (byte) Math.max(s[written[0]], s[me.writeToken]);
        t[me.write] = t[me.creates] = 0;
        return changed(t);
    }

    /** The key has a new version. */
    byte[] changed(byte[] t) {
        for (Node each : nodes) {
            t[each.matches] &= SAVED;
        }
        return t;
    }

    /** Rules 4, 7, 8 and 9. One watcher sees each version when it is written, so nobody can have waited longer. */
    void stepsOfAnybody(byte[] s) {
        if (s[live.key] == ABSENT) {
            byte[] t = changed(with(s, live.key, has("newKeyIsFree") ? FREE : NEW));
            for (int n = 0; n < nodes.length && has("versionsRepeat"); n++) {
                t[nodes[n].matches] = LIVE; // versions of a new record begin anew
            }
            step(-1, "creates the key", t);
        }
        for (int r = 0; r < runs; r++) {
            Node owner = nodes[r / check.runsOfNode];
            int state = s[live.run[r]];
            if (state == ALIVE || state == STAND_IN) {
                if (s[live.runAge[r]] >= still || (s[owner.dead] == 1 && has("certificateEndsRun"))) {
                    step(-1, FENCES, with(s, live.run[r], OVER));
                }
                boolean isDown = s[owner.token] == 0 || (s[owner.holdRun] != r && (s[owner.alsoRun] != r + 1 || has("overForgetsMove")));
                if (s[owner.run] != r + 1 && s[owner.dead] == 0 && (isDown || has("overEarly"))) {
                    step(r / check.runsOfNode, "marks its old run as over", with(s, live.run[r], OVER));
                }
            } else if (state == OVER) {
                step(-1, "deletes a run that is over", with(s, live.run[r], ABSENT));
            } else if (s[live.key] == HELD && s[live.holder] == r) {
                step(-1, STANDS_IN, with(s, live.run[r], STAND_IN));
            }
        }
    }

    void faults(byte[] s) {
        if (deletes) {
            for (int r = 0; r < runs; r++) {
                step(-1, "deletes a run by hand", with(s, live.run[r], ABSENT));
            }
            step(-1, "deletes the key by hand", changed(with(s, live.key, ABSENT, live.token, 0, live.announced, 0)));
        }
        if (edits) { // also puts back an old copy that says "free" after a deletion
            step(-1, "empties the holder by hand", changed(with(s, live.key, has("noSeal") ? FREE : EMPTIED, live.keyAge, 0)));
        }
        if (restores && s[phase] < 2) {
            boolean saves = s[phase] == 0;
            byte[] t = with(s, phase, s[phase] + 1, outage, saves || has("noOutage") ? 0 : Q);
            int from = (saves ? live : backup).run[0], to = (saves ? backup : live).run[0], size = live.keyAge + 1;
            System.arraycopy(s, from, t, to, size);
            if (!saves) {
                Arrays.fill(t, from, from + size, (byte) 0);
            }
            for (int i = 0; i < Q && saves && !has("noOutage"); i++) { // the outage will make them this old anyway
                older(t, backup.runAge);
                older(t, backup.keyAge);
            }
            for (Node each : nodes) {
                t[each.matches] = (byte) (saves ? s[each.matches] * (LIVE | SAVED) : s[each.matches] / SAVED);
            }
            step(-1, saves ? "takes a backup" : "restores the backup", t);
        }
    }

    /** An elector such as that of client-go. It works for a lease after each write, and releases without waiting for its work. */
    void foreignSteps(byte[] s) {
        int key = s[live.key];
        if (foreign && ((key != HELD && key != NEW) || s[live.keyAge] >= Q)) {
            byte[] t = changed(with(s, live.key, FOREIGN, live.keyAge, 0, foreignWorks, L + 1));
            step(-2, key == HELD ? FOREIGN_TAKES : "the foreign elector writes itself in", t);
        }
        if (key == FOREIGN) {
            step(-2, "the foreign elector releases", changed(with(s, live.key, has("sealWithoutTime") ? FREE : EMPTIED, live.keyAge, 0)));
        }
    }

    void tick(byte[] s) {
        byte[] t = s.clone();
        for (Node me : nodes) {
            if (s[me.child] == 1 && s[me.holdAge] >= L) {
                return; // rule 4: the child is down when its time ends
            }
            older(t, me.lease, me.holdAge, me.viewAge);
            if (t[me.lease] > L && !has("runRevives")) {
                t[me.run] = 0;
            }
        }
        for (Store store : s[phase] == 1 ? List.of(live, backup) : List.of(live)) {
            older(t, store.runAge);
            older(t, store.keyAge);
        }
        System.arraycopy(s, written[0], t, written[1], Q);
        t[outage] = (byte) Math.max(0, s[outage] - 1);
        t[foreignWorks] = (byte) Math.max(0, s[foreignWorks] - 1);
        step(-2, "time passes", t);
    }

    static void older(byte[] t, int... ages) {
        for (int age : ages) {
            t[age] = (byte) Math.min(Q, t[age] + 1);
        }
    }

    /** Drops what has expired, and clears the fields that mean nothing in this state. */
    void tidy(byte[] t) {
        for (Node me : nodes) {
            boolean isLost = t[me.holdAge] > L ? !has("sealsAfterDeadline") : !has("back") && t[me.holdRun] != t[me.run] - 1;
            if (t[me.child] == 0 && (t[me.token] == 0 || t[me.dead] == 1 || isLost)) {
                t[me.token] = t[me.holdRun] = t[me.holdAge] = t[me.alsoRun] = 0;
            }
            if (t[me.write] == 0 || (t[me.matches] == 0 && !keepsDeadWrites && t[me.creates] == 0)) {
                t[me.write] = t[me.writeRun] = t[me.writeToken] = t[me.matches] = t[me.writeNames] = 0;
            }
            if (t[me.run] == 0) {
                t[me.lease] = t[me.viewToken] = 0;
            }
            if (t[me.viewToken] == 0 || (t[me.viewAge] > L && !keepsOldViews)) {
                t[me.viewToken] = t[me.viewAge] = t[me.viewNames] = 0;
            }
            if (t[me.dead] == 1) {
                t[me.last] = 0;
            }
        }
        for (int r = 0; r < runs; r++) {
            if (isForgotten(t, nodes[r / check.runsOfNode], r)) {
                t[live.run[r]] = t[backup.run[r]] = t[backup.runAge[r]] = ABSENT;
            }
        }
        tidy(t, live);
        if (t[phase] == 1) {
            tidy(t, backup);
        }
        if (!deletes && !restores) {
            t[written[0]] = 0;
        }
        if (check.expected.equals(TWO)) {
            t[ran] = t[ranBy] = 0;
        }
    }

    void tidy(byte[] t, Store store) {
        for (int r = 0; r < runs; r++) {
            if (t[store.run[r]] == ABSENT || t[store.run[r]] == OVER) {
                t[store.runAge[r]] = 0;
            }
        }
        if (t[store.key] != HELD) {
            t[store.holder] = 0;
        }
        if (t[store.key] < NEW && !(foreign && t[store.key] == HELD)) {
            t[store.keyAge] = 0;
        }
    }

    // The promises.

    String broken(byte[] t) {
        int copies = t[foreignWorks] > 0 ? 1 : 0;
        for (Node me : nodes) {
            copies += t[me.child];
        }
        return copies > 1 ? TWO : tokenFell ? FALLS : null;
    }

    // The search.

    static final int MOST = 7_500_000;
    final int[] width;
    final Set<String> labels = new HashSet<>();
    long[] low = new long[1024], high = new long[1024];
    int[] parent = new int[1024], table = new int[4096];
    byte[] present;
    int count, from;
    boolean tokenFell, keepsDeadWrites, keepsOldViews;
    String result = HOLDS, lastLabel = "";
    /** While a way is printed: the state whose step is looked for. */
    int wanted = -1;

    int field(int bits) {
        widths.add(bits);
        return widths.size() - 1;
    }

    int[] fields(int number, int bits) {
        int[] places = new int[number];
        Arrays.setAll(places, i -> field(bits));
        return places;
    }

    static byte[] with(byte[] s, int... placesAndValues) {
        byte[] t = s.clone();
        for (int i = 0; i < placesAndValues.length; i += 2) {
            t[placesAndValues[i]] = (byte) placesAndValues[i + 1];
        }
        return t;
    }

    void step(int who, String label, byte[] t) {
        if (Arrays.equals(t, present) && !tokenFell) {
            return;
        }
        tidy(t);
        long lo = 0, hi = 0;
        for (int i = 0; i < t.length; i++) {
            hi = hi << width[i] | lo >>> (64 - width[i]);
            lo = lo << width[i] | t[i];
        }
        if (wanted >= 0) {
            lastLabel = low[wanted] == lo && high[wanted] == hi ? sentence(who, label) : lastLabel;
        } else if (result.equals(HOLDS)) {
            if (from < 0 || lo != low[from] || hi != high[from]) {
                labels.add(label);
            }
            String broken = broken(t);
            if (broken != null) {
                result = broken;
                lastLabel = sentence(who, label);
            }
            add(lo, hi);
        }
        tokenFell = false;
    }

    static String sentence(int who, String label) {
        return (who >= 0 ? (char) ('A' + who) + " " : who == -1 ? "somebody " : "") + label;
    }

    int slot(long lo, long hi) {
        long hash = (lo * 0x9E3779B97F4A7C15L ^ (lo >>> 29) ^ hi * 0xC2B2AE3D27D4EB4FL) * 0xD6E8FEB86659FD93L;
        int at = (int) (hash >>> 36) & table.length - 1;
        while (table[at] != 0 && (low[table[at] - 1] != lo || high[table[at] - 1] != hi)) {
            at = at + 1 & table.length - 1;
        }
        return at;
    }

    void add(long lo, long hi) {
        int at = slot(lo, hi);
        if (table[at] != 0) {
            return;
        }
        low[count] = lo;
        high[count] = hi;
        parent[count] = from;
        table[at] = ++count;
        if (count == MOST) {
            result = "unfinished";
        } else if (count == low.length) {
            int size = Math.min(MOST, 2 * count);
            table = null;
            low = Arrays.copyOf(low, size);
            high = Arrays.copyOf(high, size);
            parent = Arrays.copyOf(parent, size);
            table = new int[4 * count];
            for (int i = 0; i < count; i++) {
                table[slot(low[i], high[i])] = i + 1;
            }
        }
    }

    byte[] state(int number) {
        byte[] s = new byte[width.length];
        long lo = low[number], hi = high[number];
        for (int i = s.length - 1; i >= 0; i--) {
            s[i] = (byte) (lo & (1 << width[i]) - 1);
            lo = lo >>> width[i] | hi << (64 - width[i]);
            hi >>>= width[i];
        }
        return s;
    }

    boolean explore(boolean printsWay) {
        if (Arrays.stream(width).sum() > 128 || runs > 4 || check.highestToken > 3) {
            throw new IllegalArgumentException("The states of " + check.name + " do not fit into 128 bits.");
        }
        keepsDeadWrites = has("takeUnconditional") || has("versionsRepeat");
        keepsOldViews = has("trustFromReceipt") || has("tornView");
        from = -1;
        step(-2, "start", new byte[width.length]);
        while (result.equals(HOLDS) && from + 1 < count) {
            steps(state(++from));
        }
        Deque<String> way = new ArrayDeque<>();
        if (result.equals(TWO) || result.equals(FALLS)) {
            way.push(lastLabel);
            for (wanted = from; wanted > 0; wanted = parent[wanted]) {
                steps(state(parent[wanted]));
                way.push(lastLabel);
            }
        }
        boolean reached = labels.containsAll(List.of(check.reaches));
        boolean isRight = result.equals(check.expected) && reached;
        System.out.printf("%-6s%-29s%-15s%9d states%s%s%n", isRight ? "ok" : "WRONG", check.name, result, count,
                way.isEmpty() ? "" : ", " + way.size() + " steps", reached ? "" : ", a step was never taken");
        if (printsWay || !isRight) {
            way.forEach(each -> System.out.println("        " + each));
        }
        return isRight;
    }

    public static void main(String[] names) {
        int passed = 0, failed = 0;
        for (Check check : CHECKS) {
            if (names.length == 0 || List.of(names).contains(check.name)) {
                if (new RecordModel(check).explore(names.length > 0)) {
                    passed++;
                } else {
                    failed++;
                }
            }
        }
        System.out.println(passed + " passed, " + failed + " failed");
        System.exit(failed == 0 && passed > 0 ? 0 : 1);
    }
}
