package dev.highlander.internal.job;

import dev.highlander.Term;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.schedule.JobQueue;
import dev.highlander.internal.shared.BatchedWrites;
import dev.highlander.internal.shared.BatchedWrites.Change;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.internal.shared.LoggedCauses;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.internal.shared.StoredRequests;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * The way from the jobs of one node to their records: the store of the lock service, and the other nodes.
 *
 * <p>One thread at a time uses the store, and only while there is work. Results return to the agenda of the jobs.
 */
public final class JobStorage {
    /** The first word of a question to other nodes. An id and the stamp that the asker has follow. */
    static final String ASK = "job-ask";

    private static final long RETRY_NANOS = 500_000_000L;
    private static final long ABSENT_FOR_NANOS = 10_000_000_000L;

    /** Later looks for a missing store are rarer, because each one may leave a refusal in the log of the database. */
    private static final int EAGER_LOOKS = 30;

    private final Locks locks;
    private final LoggedCauses causes = new LoggedCauses();
    private final Agenda agenda;
    private final GoneJobs gone;
    private final String id = UUID.randomUUID().toString().substring(0, 8);

    // Used on the agenda.
    private final JobQueue<JobRunner> queue = new JobQueue<>();
    private boolean wasBehind;
    private boolean hasWarned;
    /** The number of reads and writes that have failed, and are being repeated. */
    private int failing;

    private long looks;

    @GuardedBy("this")
    private final Deque<Runnable> urgent = new ArrayDeque<>();

    @GuardedBy("this")
    private final Deque<Runnable> other = new ArrayDeque<>();

    @GuardedBy("this")
    private final Deque<Runnable> repeats = new ArrayDeque<>();
    /** The number of tasks that have passed the oldest repetition. It is limited, or an overload would keep a job failing. */
    @GuardedBy("this")
    private int passedRepeats;

    @GuardedBy("this")
    private boolean working;

    /** The lead of urgent work over the other work that waits. It is limited, or outcomes would never be stored in an overload. */
    @GuardedBy("this")
    private int lead;

    private volatile boolean stored;
    private volatile @Nullable Problem absence;
    private volatile boolean wasAbsent;
    private volatile long absentUntil;
    private volatile @Nullable String failure;
    private volatile Map<String, String> keyRecords = Map.of();

    /** A write that may share a statement with others. If that statement does not write them all, each is tried {@code alone}. */
    private record Batchable(Change change, Runnable written, Runnable alone) implements Runnable {
        @Override
        public void run() {
            alone.run();
        }
    }

    JobStorage(Locks locks, Agenda agenda, GoneJobs gone) {
        this.gone = gone;
        this.locks = locks;
        this.agenda = agenda;
    }

    Agenda agenda() {
        return agenda;
    }

    JobQueue<JobRunner> queue() {
        return queue;
    }

    /** Reports that the store has answered a write. */
    void answered() {
        long now = locks.time().nanos();
        queue.answered(now);
        queue.first().forEach(JobRunner::storeAnswers);
        if (!wasBehind && queue.isBehind(now)) {
            wasBehind = true;
            JobLog.behind();
        }
    }

    /** Whether work is left, and the store has answered a write in the last {@code nanos}. */
    synchronized boolean isBusy(long nanos) {
        return working && failure == null && queue.hasMovedSince(locks.time().nanos() - nanos);
    }

    GoneJobs gone() {
        return gone;
    }

    Locks locks() {
        return locks;
    }

    /** Tells the writes of this node from those of others. */
    String id() {
        return id;
    }

    /** Whether a look has found a store. The node then never does without it. */
    boolean isStored() {
        return stored;
    }

    /** Whether a look has found that there is no store. */
    boolean isAbsent() {
        return absence != null;
    }

    /** Whether the store has appeared after a look that found none, so that earlier terms may still do without it. */
    boolean hasComeLate() {
        return stored && wasAbsent;
    }

    /** Why the latest use of the store has failed. */
    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Why the store can't be used. A store that nobody has asked for is not a problem. */
    Optional<String> problem() {
        return failure()
                .or(() ->
                        Optional.ofNullable(absence).filter(JobLog::isUnwanted).map(Problem::toString));
    }

    /** The result of the last {@link #readKeyRecords}. */
    Map<String, String> keyRecords() {
        return keyRecords;
    }

    void readKeyRecords(List<String> ids, Runnable then) {
        attempt(
                false,
                store -> store instanceof KeyShelf shelf && store.absence().isEmpty()
                        ? shelf.readKeyRecords(ids)
                        : keyRecords,
                found -> {
                    keyRecords = found;
                    then.run();
                },
                then);
    }

    /** Looks for the store, unless the answer is known. Call this within the work of {@link #attempt}. */
    boolean isStoredNow() {
        long now = locks.time().nanos();
        if ((stored && failure == null) || now < absentUntil) {
            return stored;
        }
        Problem why = locks.jobRecords().absence().orElse(null);
        if (why != null && stored) { // the next holder would trust a record that lacks this node's runs
            throw new LocksUnavailableException(why.toString(), null);
        }
        if (why != null && causes.isNew(why, absence != null && why.code().equals(absence.code()))) {
            JobLog.notStored(why);
        }
        absence = why;
        stored = why == null;
        absentUntil = stored ? 0 : Time.plus(now, ABSENT_FOR_NANOS);
        if (!stored && !wasAbsent) {
            wasAbsent = true;
            agenda.execute(this::lookAgain);
        }
        return stored;
    }

    /** Looks for a missing store until it appears, as after a grant. */
    private void lookAgain() {
        if (!stored) {
            long pause = ++looks <= EAGER_LOOKS ? ABSENT_FOR_NANOS : 6 * ABSENT_FOR_NANOS;
            agenda.at(Time.plus(locks.time().nanos(), pause), () -> submit(false, this::lookQuietly));
        }
    }

    private void lookQuietly() {
        try {
            boolean _ = locks.condition().isReached() && isStoredNow();
        } catch (RuntimeException | Error _) {
            // No tick waits for this look, and the status still shows why there is no store.
        }
        agenda.execute(this::lookAgain);
    }

    /**
     * Repeats {@code work} until it returns, or until {@code givesUp} after a failure. A run waits for {@code isUrgent} work, so that
     * goes first. The repetitions go last, because a locked record costs the store's one thread a timeout each time.
     */
    <T> void insist(
            boolean isUrgent,
            Function<JobRecords, T> work,
            Runnable failed,
            BooleanSupplier givesUp,
            Consumer<T> then) {
        submit(isUrgent, firstTry(work, failed, givesUp, then));
    }

    /** Like {@link #insist}, for urgent {@code work} that only makes {@code change}, and returns {@code ifWritten} if that succeeds. */
    <T> void insistInBatch(
            Change change,
            T ifWritten,
            Function<JobRecords, T> work,
            Runnable failed,
            BooleanSupplier givesUp,
            Consumer<T> then) {
        submit(true, new Batchable(change, task(_ -> ifWritten, then, failed), firstTry(work, failed, givesUp, then)));
    }

    private <T> Runnable firstTry(
            Function<JobRecords, T> work, Runnable failed, BooleanSupplier givesUp, Consumer<T> then) {
        return task(work, then, () -> {
            failing++;
            repeatLater(work, failed, givesUp, then);
        });
    }

    private <T> void repeatLater(
            Function<JobRecords, T> work, Runnable failed, BooleanSupplier givesUp, Consumer<T> then) {
        failed.run();
        Consumer<T> succeeded = result -> {
            failing--;
            become(null);
            then.accept(result);
        };
        later(() -> {
            if (givesUp.getAsBoolean()) {
                failing--;
            } else {
                synchronized (this) {
                    repeats.add(task(work, succeeded, () -> repeatLater(work, failed, givesUp, then)));
                }
                startWork();
            }
        });
    }

    void later(Runnable work) {
        agenda.at(Time.plus(locks.time().nanos(), RETRY_NANOS), work);
    }

    <T> void attempt(boolean isUrgent, Function<JobRecords, T> work, Consumer<T> then, Runnable failed) {
        submit(isUrgent, task(work, then, failed));
    }

    private <T> Runnable task(Function<JobRecords, T> work, Consumer<T> then, Runnable failed) {
        return () -> {
            try {
                T result = work.apply(locks.jobRecords());
                agenda.execute(() -> {
                    become(null);
                    then.accept(result);
                });
            } catch (RuntimeException | Error e) {
                agenda.execute(() -> {
                    become(StoredRequests.describe(e));
                    failed.run();
                });
            }
        };
    }

    void submit(boolean isUrgent, Runnable task) {
        synchronized (this) {
            (isUrgent ? urgent : other).add(task);
        }
        startWork();
    }

    /** Logs a recovery only when no record fails any more, or healthy and refused records would take turns in the log. */
    private void become(@Nullable String next) {
        if (next == null ? hasWarned && failing == 0 : !hasWarned) {
            hasWarned = next != null;
            JobLog.store(next);
        }
        failure = next;
    }

    private void startWork() {
        synchronized (this) {
            if (working) {
                return;
            }
            working = true;
        }
        try {
            locks.time().fork("highlander-job-records", this::work);
        } catch (RuntimeException | Error _) { // no thread is available
            synchronized (this) {
                working = false;
            }
            later(this::startWork);
        }
    }

    private void work() {
        for (Runnable task = next(); task != null; task = next()) {
            if (task instanceof Batchable first) {
                List<Batchable> batch = batchFrom(first);
                boolean isWritten = batch.size() > 1 && writeTogether(batch);
                batch.forEach(each -> (isWritten ? each.written : each.alone).run());
            } else {
                task.run();
            }
        }
    }

    private synchronized List<Batchable> batchFrom(Batchable first) {
        List<Batchable> batch = new ArrayList<>(List.of(first));
        while (batch.size() < JobQueue.WIDTH && urgent.peek() instanceof Batchable next) {
            batch.add(next);
            urgent.remove();
        }
        return batch;
    }

    private boolean writeTogether(List<Batchable> batch) {
        try {
            return locks.jobRecords() instanceof BatchedWrites store
                    && store.replaceAll(batch.stream().map(Batchable::change).toList());
        } catch (RuntimeException | Error _) { // the cause may be one record alone, and its own try reports that
            return false;
        }
    }

    private synchronized @Nullable Runnable next() {
        if (!repeats.isEmpty() && ((urgent.isEmpty() && other.isEmpty()) || ++passedRepeats > JobQueue.WIDTH)) {
            passedRepeats = 0;
            return repeats.poll();
        }
        boolean takesOther = !other.isEmpty() && (urgent.isEmpty() || lead >= JobQueue.WIDTH);
        Runnable task = takesOther ? other.poll() : urgent.poll();
        lead = other.isEmpty() ? 0 : takesOther ? Math.max(0, lead - 1) : lead + 1;
        working = task != null;
        return task;
    }

    /**
     * Tells all nodes a record, with a stamp above every one that this node has heard. So the winner of a conflict overrules the
     * loser, whatever their tokens. Returns whether the lock service carries texts.
     */
    boolean broadcastRecord(OpenJob job, JobRecord record) {
        Stamp known = job.told().map(SharedRecord::stamp).orElse(Stamp.NONE);
        Stamp stamp = Stamp.above(known.version(), Math.max(known.token(), record.term()), id);
        SharedRecord next = new SharedRecord(job.id(), stamp, record.content());
        job.tells(next);
        return send(List.of(next.text()));
    }

    /** Asks the other nodes for later records of these jobs. */
    void ask(Collection<OpenJob> jobs) {
        send(MessageCodec.texts(jobs.stream()
                .map(job ->
                        question(job.id(), job.told().map(SharedRecord::stamp).orElse(Stamp.NONE)))
                .toList()));
    }

    public static String question(String id, Stamp known) {
        return MessageCodec.message(ASK, id, known.token(), known.version(), known.id());
    }

    boolean send(List<String> texts) {
        locks.messages().ifPresent(nodes -> MessageCodec.send(nodes, texts));
        return locks.messages().isPresent();
    }

    /** Says why a run has ended with the key of {@code term}, in words for its record. May be called on any thread. */
    String lossOf(Term term) {
        return InterruptibleTerm.isInterrupted(term) || !locks().condition().isReached()
                ? "its key is lost in an outage of the lock service"
                : "its key is lost";
    }
}
