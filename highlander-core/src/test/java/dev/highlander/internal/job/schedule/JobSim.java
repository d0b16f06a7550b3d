package dev.highlander.internal.job.schedule;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobSpec.Overlap;
import dev.highlander.job.JobTask;
import dev.highlander.job.Schedule;
import dev.highlander.job.Schedule.Kind;
import dev.highlander.lock.JobRecords;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Three nodes that pass one key with three or more jobs among them. This class is their surroundings: clocks, the lock service, its store, and
 * the faults. {@link SimulatedTerm} runs the real machines, and {@link JobJudge} checks the promises. One seed decides everything.
 */
final class JobSim {
    static final long SECOND = 1000;
    static final long LEASE = 8 * SECOND;
    static final long GRACE = 10 * SECOND;
    static final long LATE = GRACE + 15 * SECOND;
    static final long SKEW = 10 * SECOND;
    static final long INITIAL_DELAY = 60 * SECOND;

    private static final long START = Instant.parse("2026-01-01T00:00:00.500Z").toEpochMilli();
    static final long CALM = START + 600 * SECOND;
    private static final long END = CALM + 240 * SECOND;
    private static final long DAY = 86_400 * SECOND;

    enum Mode {
        /** Crashes, freezes, lost keys, stops, pauses, and a store that is slow or down. */
        STORE,
        /** The same faults without a store. Texts are lost and late. */
        NO_STORE,
        /** As {@link #STORE}, and some terms belong to nodes that keep no records. */
        SOME_WITHOUT_RECORDS,
        /** As {@link #STORE}, with clocks that differ by seconds. */
        SKEWED_CLOCKS,
        /** As {@link #STORE}, with clocks that leap ahead by days, and back. */
        WRONG_CLOCKS,
        /** As {@link #STORE}, and a node that wakes from a freeze trusts its lost key for a moment. */
        ZOMBIES,
        /** As {@link #STORE}, and the store restarts from old dumps. The holder may keep its key through that. */
        DUMPS,
        /** As {@link #STORE}, and an operator stops runs. */
        STOPPED_RUNS,
        /**
         * As {@link #STORE}, with more jobs than the queue has places. The store refuses some records for minutes, and outages interrupt
         * the hold.
         */
        CROWDED,
        /** As {@link #SKEWED_CLOCKS}, and each new node waits for an initial delay. Some nodes take no tick back. */
        DEPLOYMENTS,
        /** The same nodes, as in {@link #NO_STORE}. */
        DEPLOYMENTS_WITHOUT_STORE,
        /** As {@link #DUMPS}, and each new node waits for an initial delay. */
        DEPLOYMENTS_WITH_DUMPS,
        /**
         * As {@link #STORE}, for one job that is renamed. The key passes between both names, and some nodes with the old name know nothing
         * of renames. At last an operator may forget the old record.
         */
        RENAMES,
        /** As {@link #STORE}, and the first job lists the others. Rows are edited and removed, and some terms end before they list. */
        LISTED,
        /** As {@link #LISTED}, and the store may lose all writes of a term that has crashed. */
        LISTED_WITH_LOST_TERMS,
        /** As {@link #LISTED}, but most terms lose their lock, and then last until no run is open. */
        LISTED_WITHOUT_LOCK,
        /** Only orderly stops. */
        ORDERLY,
        ORDERLY_WITHOUT_STORE,
        /** No faults, only runs by hand of jobs that have time for them. */
        BY_HAND;

        boolean hasStore() {
            return this != NO_STORE && this != ORDERLY_WITHOUT_STORE && this != DEPLOYMENTS_WITHOUT_STORE;
        }

        boolean hasDumps() {
            return this == DUMPS || this == DEPLOYMENTS_WITH_DUMPS;
        }

        boolean hasList() {
            return this == LISTED || this == LISTED_WITH_LOST_TERMS || this == LISTED_WITHOUT_LOCK;
        }

        boolean hasSkew() {
            return this == SKEWED_CLOCKS || this == DEPLOYMENTS;
        }

        boolean hasInitialDelay() {
            return this == DEPLOYMENTS || this == DEPLOYMENTS_WITHOUT_STORE || this == DEPLOYMENTS_WITH_DUMPS;
        }

        boolean hasFaults() {
            return this != ORDERLY && this != ORDERLY_WITHOUT_STORE && this != BY_HAND;
        }
    }

    /** The parts that a mutant may replace. */
    interface Parts {
        default JobMachine machine(JobTerm term) {
            return new JobMachine(term);
        }

        default Roster roster() {
            return new Roster();
        }

        default <J> Places<J> places() {
            return new Places<>();
        }

        default ListResumePoint listResumePoint(long token, OptionalLong previous) {
            return new ListResumePoint(token, previous);
        }

        default boolean isStill(Stamp stored, Stamp expected) {
            return stored.equals(expected);
        }

        default JobRecords records(JobRecords store, String ownId) {
            return store;
        }
    }

    /** A record as it is stored or told. It is turned into a text only when it is read, because that takes most of the time. */
    record Text(JobRecord record, Stamp stamp, ListMark mark) {
        static final Text NONE = new Text(null, Stamp.NONE);

        Text(JobRecord record, Stamp stamp) {
            this(record, stamp, ListMark.NONE);
        }
    }

    /** A job, and all that the lock service stores about it. */
    static final class Job {
        final JobSpec spec;
        final long longestRun;
        Text stored = Text.NONE;
        Text dump = Text.NONE;
        boolean isRestored;
        long refusedUntil;
        boolean isListed;
        boolean isRemoved;
        int edits;

        Job(JobSpec spec, long longestRun) {
            this.spec = spec;
            this.longestRun = longestRun;
        }

        long after(long time) {
            return new Ticks(spec.schedule()).after(time);
        }

        boolean is(Kind kind) {
            return spec.schedule().kind() == kind;
        }

        String group() {
            return spec.group().orElse(spec.name());
        }
    }

    /** One process. */
    final class Node {
        /** Long names of nodes make records outgrow their room. */
        final String name = "node-" + ++processes + (chance(30) ? "/".repeat(50) : "");

        final Map<Job, Text> told = new HashMap<>();
        final Map<Job, JobRecord> remembered = new HashMap<>();
        SimulatedTerm term;
        long frozenUntil;
        private long offset = mode.hasSkew() ? between(-SKEW, SKEW) : 0;
        private boolean isDead;
        private final boolean takesNoTickBack = mode.hasInitialDelay() && !mode.hasDumps() && chance(25);
        final long opened = clock();

        JobMachine machine(JobTerm term) {
            return takesNoTickBack
                    ? new JobMachine(term, new KeepsEarlierWait(term), new Backlog(term))
                    : parts.machine(term);
        }

        long clock() {
            return now + offset;
        }

        void after(long millis, Runnable work) {
            JobSim.this.after(millis, () -> {
                if (now < frozenUntil) {
                    after(frozenUntil - now, work);
                } else if (!isDead) {
                    work.run();
                }
            });
        }

        void tell(Job job, JobRecord record) {
            Stamp known = told.containsKey(job) ? told.get(job).stamp() : Stamp.NONE;
            Stamp stamp = Stamp.above(known.version(), Math.max(known.token(), record.term()), "id");
            told.put(job, new Text(record, stamp));
            judge.told(job, record);
            send(job);
        }

        void ask(Job job) {
            nodes.forEach(other -> carry(other, () -> other.send(job)));
        }

        private void send(Job job) {
            Text text = told.get(job);
            if (text != null) {
                nodes.forEach(other -> carry(other, () -> other.hear(job, text)));
            }
        }

        private void hear(Job job, Text text) {
            if (!told.containsKey(job) || text.stamp().isAfter(told.get(job).stamp())) {
                told.put(job, text);
                if (term != null) {
                    term.heard(job);
                }
            }
        }
    }

    /** A takeover that keeps the earlier holder's wait. */
    private static final class KeepsEarlierWait extends ResumePoint {
        KeepsEarlierWait(JobTerm term) {
            super(term);
        }

        @Override
        JobRecord withoutEarlierWait(JobRecord record, boolean stored, long now) {
            return record;
        }

        @Override
        JobRecord withoutTickTakenBack(JobRecord record, boolean stored, long now, List<JobAction> actions) {
            return record;
        }
    }

    private record Event(long at, long number, Runnable work) {}

    final Mode mode;
    final Parts parts;
    final List<Job> jobs = new ArrayList<>();
    final JobJudge judge;

    /** Holds the records instead of {@link Job#stored} in the mode {@link Mode#RENAMES}. */
    final SimulatedRename rename = new SimulatedRename(this);

    long now = START;
    /** The latest pause that began while no node had the key. */
    JobTerm.Pause pause = JobTerm.Pause.NONE;

    /** The latest term whose record of the reader was not in the store when the next one began. */
    long unrecordedTerm;

    private final long seed;
    private final SplittableRandom random;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private final List<Node> nodes = new ArrayList<>();
    private long numbers;
    private int processes;
    private int restarts;
    private long token;
    private SimulatedTerm holder;
    private long storeDownUntil;
    private long textsLostUntil;
    private long rolledBackUntil;
    private boolean hasLostATerm;

    JobSim(Mode mode, long seed, Parts parts) {
        this.mode = mode;
        this.seed = seed;
        this.parts = parts;
        this.random = new SplittableRandom(seed);
        this.judge = new JobJudge(this);
        for (int i = 0; i < 3; i++) {
            jobs.add(mode.hasInitialDelay() ? delayedJob(i) : job("job-" + i, i == 0 ? between(0, 1) : between(0, 4)));
            nodes.add(new Node());
        }
        if (mode == Mode.RENAMES) {
            jobs.subList(1, 3).clear();
            jobs.set(0, rename.job());
        }
        if (mode.hasList()) {
            jobs.clear();
            jobs.add(new Job(
                    JobSpec.of(
                            "reader", Schedule.fixedDelay(Duration.ofSeconds(5)).anewEachTerm(), run -> {}),
                    SECOND));
            while (jobs.size() < 7) {
                jobs.add(job("row-" + jobs.size(), jobs.size() < 4 ? 1 : between(0, 4)));
                jobs.getLast().isListed = true;
            }
        }
        while (mode == Mode.CROWDED && jobs.size() < 2 * JobQueue.WIDTH) {
            jobs.add(job("job-" + jobs.size(), between(0, 4)));
        }
    }

    private Job job(String name, long kind) {
        long period = List.of(10, 60, 7, 45, 5).get((int) kind) * SECOND;
        Schedule schedule = kind == 0
                ? Schedule.calendar(
                        "every 10 s",
                        after -> Optional.of(Instant.ofEpochSecond(after.getEpochSecond() / 10 * 10 + 10)))
                : kind == 1
                        ? Schedule.cron("* * * * *")
                        : kind < 4
                                ? Schedule.fixedRate(Duration.ofMillis(period))
                                : Schedule.fixedDelay(Duration.ofMillis(period));
        JobSpec spec = JobSpec.of(name, schedule, run -> {}).overlap(chance(50) ? Overlap.SKIP : Overlap.WAIT);
        if (mode == Mode.BY_HAND) {
            return new Job(spec, period * 9 / 10);
        }
        spec = !mode.hasList() && jobs.size() < 3 && chance(50) ? spec.group("group") : spec;
        spec = chance(50) ? spec.retries(2, Duration.ofMillis(between(100, 8 * SECOND))) : spec;
        spec = chance(30) ? spec.timeLimit(Duration.ofSeconds(between(2, 20))) : spec;
        spec = chance(20) ? spec.catchUp(Duration.ofSeconds(50)) : spec;
        spec = mode.hasFaults() && chance(10) ? spec.withoutLateTicks() : spec;
        return new Job(spec, chance(50) ? SECOND : 25 * SECOND);
    }

    /** The initial delay displaces several ticks of the first job, and only postpones those of the others. */
    private Job delayedJob(int number) {
        Duration period = Duration.ofSeconds(number == 0 ? 7 : 70 * number);
        Schedule schedule = chance(60) ? Schedule.fixedRate(period) : Schedule.fixedDelay(period);
        JobTask task = (JobTask & InstanceDelay.Marker) run -> {};
        JobSpec spec = JobSpec.of("job-" + number, schedule.initialDelay(Duration.ofMillis(INITIAL_DELAY)), task);
        spec = chance(50) ? spec.retries(2, Duration.ofSeconds(40)) : spec;
        spec = chance(10) ? spec.withoutLateTicks() : spec;
        return new Job(spec, chance(50) ? SECOND : 25 * SECOND);
    }

    /** @throws AssertionError if a promise is broken */
    JobJudge run() {
        grantAfter(0);
        after(SECOND, this::eachSecond);
        while (now < END) {
            Event next = events.remove();
            now = next.at;
            next.work.run();
            check(numbers < 70_000L * jobs.size(), "the nodes spin");
        }
        judge.atTheEnd(CALM + 20 * SECOND);
        return judge;
    }

    void check(boolean holds, String broken) {
        if (!holds) {
            throw new AssertionError(mode + ", seed " + seed + ", at " + Instant.ofEpochMilli(now) + ": " + broken);
        }
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    long between(long min, long max) {
        return random.nextLong(min, max + 1);
    }

    boolean isHolder(SimulatedTerm term) {
        return term == holder;
    }

    boolean isStormy() {
        return now < CALM && mode.hasFaults();
    }

    /** Whether runs may fail or hang. */
    boolean areRunsWild() {
        return now < CALM && mode != Mode.BY_HAND;
    }

    void after(long millis, Runnable work) {
        events.add(new Event(now + millis, numbers++, work));
    }

    private void carry(Node to, Runnable arrival) {
        if (!isStormy() || (now >= textsLostUntil && chance(80))) {
            to.after(isStormy() && chance(10) ? between(1, 30 * SECOND) : between(1, 20), arrival);
        }
    }

    /** Sends a statement, which may take effect long after it has failed. {@code statement} returns what follows on the node. */
    void useStore(Node node, Supplier<Runnable> sent, Runnable failed) {
        int server = restarts;
        Supplier<Runnable> statement = () -> server == restarts ? sent.get() : failed;
        if (isStormy() && (now < storeDownUntil || chance(3))) {
            if (now >= storeDownUntil || chance(2)) {
                after(between(1, 20 * SECOND), () -> {
                    Runnable _ = statement.get();
                });
            }
            node.after(between(1, 2 * SECOND), failed);
            return;
        }
        after(latency(), () -> {
            node.after(latency(), statement.get());
            aim();
        });
    }

    private long latency() {
        return isStormy() && chance(2) ? between(1, 10 * SECOND) : between(1, 20);
    }

    /** Marks a delicate moment. Faults at random times would hardly ever hit one. */
    void aim() {
        if (now < CALM && mode != Mode.BY_HAND && chance(2) && (mode != Mode.CROWDED || chance(10))) {
            after(between(0, 10), this::fault);
        }
    }

    private void eachSecond() {
        after(SECOND, this::eachSecond);
        if (holder != null && now > holder.node.frozenUntil) {
            holder.checkForStalls();
        }
        if (mode.hasList()) {
            editRows();
        }
        if (mode == Mode.BY_HAND) {
            if (now % (200 * SECOND) < SECOND && holder != null) {
                jobs.forEach(job -> after(between(0, 10 * SECOND), () -> holder.runNow(job)));
            }
        } else if (now < CALM && chance(4)) {
            after(between(0, SECOND), this::fault);
        } else if (now >= CALM && mode == Mode.WRONG_CLOCKS) {
            nodes.forEach(node -> setClock(node, 0));
        }
    }

    private void editRows() {
        Job row = jobs.get((int) between(1, jobs.size() - 1));
        row.edits += now < CALM && chance(15) ? 1 : 0;
        row.isRemoved = now < CALM && chance(5);
    }

    private void fault() {
        SimulatedTerm term = holder;
        if (term == null || now < term.node.frozenUntil || now >= CALM) {
            return;
        }
        if (mode == Mode.LISTED_WITHOUT_LOCK && chance(95)) {
            term.outlastLock();
            return;
        }
        if (mode == Mode.CROWDED && chance(60)) {
            if (chance(50)) {
                term.interrupt(between(SECOND, 40 * SECOND));
            } else {
                long until = Math.min(CALM, now + between(10 * SECOND, 120 * SECOND));
                jobs.stream().filter(job -> chance(70)).forEach(job -> job.refusedUntil = until);
            }
            return;
        }
        if (mode == Mode.RENAMES && chance(3)) {
            rename.forget();
        }
        if (mode.hasInitialDelay() && chance(50)) {
            return; // some nodes must outlive their initial delay
        }
        if (mode.hasDumps() && chance(60)) {
            dumpOrRestart(term);
            if (chance(50)) {
                return;
            }
        }
        switch ((int) between(0, mode.hasFaults() ? 10 : 2)) {
            case 0 -> term.runNow(jobs.get((int) between(0, Math.min(2, jobs.size() - 1))));
            case 1, 2 -> term.stop(false);
            case 3 -> term.stop(chance(50));
            case 4, 5 -> crash(term.node);
            case 6 -> freeze(term);
            case 7 -> lose(term);
            case 8 -> term.doubt(between(1, 2 * SECOND));
            case 9 -> {
                storeDownUntil = now + between(SECOND, 90 * SECOND);
                textsLostUntil = now + between(SECOND, 30 * SECOND);
            }
            default -> {
                if (mode == Mode.WRONG_CLOCKS) {
                    setClock(term.node, term.node.offset == 0 ? between(2 * DAY, 5 * DAY) : 0);
                } else {
                    freeze(term);
                }
            }
        }
    }

    private void dumpOrRestart(SimulatedTerm term) {
        if (chance(30) || jobs.stream().anyMatch(job -> job.dump.record() == null)) {
            dump();
        } else {
            restartFromDump(term);
        }
    }

    private void dump() {
        jobs.forEach(job -> job.dump = job.stored);
    }

    private void restartFromDump(SimulatedTerm term) {
        restarts++;
        for (Job job : jobs) {
            job.stored = job.dump;
            job.isRestored = true;
        }
        term.node.after(between(1, 2 * SECOND), term::doubtStore);
    }

    /** Takes a new node away during its wait. Then its successor may crash, and its texts and the store's writes since then get lost. */
    private void rollBack(SimulatedTerm term) {
        if (term != holder || !isStormy() || now < term.node.frozenUntil) {
            return;
        }
        term.stop(false);
        rolledBackUntil = now + 30 * SECOND;
        if (chance(70)) {
            dump();
            after(SECOND / 10, () -> textsLostUntil = now + 5 * SECOND);
            after(4 * SECOND, () -> {
                if (holder != null) {
                    if (mode.hasDumps()) {
                        restartFromDump(holder);
                    }
                    crash(holder.node);
                }
            });
        }
    }

    private void setClock(Node node, long offset) {
        if (node.offset != offset) {
            node.offset = offset;
            if (node.term != null) {
                node.after(0, node.term::wake);
            }
        }
    }

    void crash(Node node) {
        SimulatedTerm term = node.term;
        replace(node);
        if (mode == Mode.LISTED_WITH_LOST_TERMS && term != null && term == holder && chance(50)) {
            restarts++;
            jobs.forEach(job -> job.stored = job.dump);
            hasLostATerm = true;
        }
        if (term != null) {
            takeOver(term);
        }
    }

    private void replace(Node node) {
        node.isDead = true;
        Node next = new Node();
        nodes.set(nodes.indexOf(node), next);
        if (!mode.hasStore()) {
            jobs.forEach(next::ask);
        }
    }

    private void freeze(SimulatedTerm term) {
        Node node = term.node;
        if (chance(30)) {
            node.frozenUntil = now + between(1, LEASE / 2);
            return;
        }
        node.frozenUntil = Math.min(now + between(LEASE, 60 * SECOND), CALM + LEASE);
        long noticed = node.frozenUntil + between(1, mode == Mode.ZOMBIES ? LEASE / 2 : 50);
        term.trustedUntil = mode == Mode.ZOMBIES ? noticed : now;
        node.after(noticed - now, term::end);
        takeOver(term);
    }

    private void lose(SimulatedTerm term) {
        term.trustedUntil = now + between(0, 2 * SECOND);
        takeOver(term);
        term.end();
    }

    private void takeOver(SimulatedTerm term) {
        if (holder == term) {
            holder = null;
            judge.forgetRunsOf(term);
            long gap = chance(15) ? downtime() : between(3 * SECOND, LATE - GRACE);
            pause = mode == Mode.STORE && token % 4 == 0 ? new JobTerm.Pause(now + gap / 2, now + gap - 1) : pause;
            grantAfter(gap);
        }
    }

    private long downtime() {
        return Math.max(3 * SECOND, Math.min(CALM - now, between(20 * SECOND, 150 * SECOND)));
    }

    /** The child of a term has ended. */
    void release(SimulatedTerm term, boolean isPaused) {
        term.node.term = null;
        if (holder == term) {
            holder = null;
            if (chance(50)) {
                replace(term.node);
            }
            grantAfter(isPaused ? downtime() : between(1, SECOND));
        }
    }

    /** After a rollback, the key prefers the oldest node, because only one that is past its initial delay takes a tick back. */
    private Node nextHolder() {
        return now < rolledBackUntil && chance(90)
                ? Collections.min(nodes, Comparator.comparingLong(each -> each.opened))
                : nodes.get((int) between(0, 2));
    }

    private void grantAfter(long millis) {
        after(millis, () -> {
            Node node = nextHolder();
            boolean isMixed = mode == Mode.SOME_WITHOUT_RECORDS;
            if (node.term != null || now < node.frozenUntil) {
                grantAfter(100);
            } else if (isMixed && isStormy() && chance(30)) {
                token++;
                runTermWithoutRecords(Math.min(CALM, now + between(1, 70 * SECOND)));
            } else {
                boolean isKnown = token > 0 && (isMixed || mode.hasList() || !isStormy() || chance(85));
                OptionalLong previous = isKnown ? OptionalLong.of(token) : OptionalLong.empty();
                JobRecord ofReader = jobs.getFirst().stored.record();
                unrecordedTerm = ofReader == null || ofReader.term() < token ? token : unrecordedTerm;
                holder = new SimulatedTerm(this, node, ++token, previous);
                node.term = holder;
                holder.wake();
                if (mode.hasList()) {
                    dump();
                    mayStopBeforeListing(holder);
                }
                if (mode.hasInitialDelay() && node.clock() < node.opened + INITIAL_DELAY && chance(80)) {
                    SimulatedTerm waiting = holder;
                    after(between(2 * SECOND, 30 * SECOND), () -> rollBack(waiting));
                }
            }
        });
    }

    private void mayStopBeforeListing(SimulatedTerm term) {
        if (isStormy() && chance(hasLostATerm ? 80 : 20)) {
            term.node.after(100, () -> term.stop(false));
        }
        hasLostATerm = false;
    }

    /** A node without records runs the ticks of calendars that fall into its term. Its rates and delays have other ticks. */
    private void runTermWithoutRecords(long until) {
        for (Job job : jobs) {
            for (long tick = job.after(now); job.is(Kind.CALENDAR) && tick < until; tick = job.after(tick)) {
                long due = tick;
                after(tick - now, () -> judge.beginsWithoutRecord(job, due));
            }
        }
        grantAfter(until - now + between(1, SECOND));
    }
}
