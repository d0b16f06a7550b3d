package dev.highlander.internal.job;

import dev.highlander.Term;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.JobRecord.Ending;
import dev.highlander.internal.job.schedule.JobAction;
import dev.highlander.internal.job.schedule.ResumePoint.Found;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.job.RunRecord;
import dev.highlander.lock.JobRecords;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the record of one job for one term: in the store, or else by telling the other nodes. A term keeps the way that it
 * found at its first read. All methods and callbacks run on the agenda of the jobs.
 */
@SuppressWarnings("deprecation") // keeps the table of ticks of 0.2.0
final class JobRecordWriter {
    private final OpenJob job;
    private final JobStorage storage;
    private final Term term;
    private final BooleanSupplier isOver;

    private @Nullable Reading first;
    /** The stored text, as this term has last seen it. */
    private String expected = "";

    /** The highest version that this term has seen stored. A store that shows a lower one has lost writes. */
    private long version;

    private @Nullable Runnable whenEchoed;

    /** {@code text} is empty without a store. */
    private record Reading(Optional<String> text, OptionalLong former, boolean restored) {}

    /** {@code other} is the stored text after a conflict. */
    private record Writing(Optional<String> other, boolean mayBegin) {}

    JobRecordWriter(OpenJob job, Term term, BooleanSupplier isOver) {
        this.job = job;
        this.storage = job.storage();
        this.term = term;
        this.isOver = isOver;
    }

    void read(Consumer<Found> then) {
        if (told().isPresent()) {
            storage.agenda().execute(() -> then.accept(told().orElseThrow()));
            return;
        }
        storage.insist(false, this::readNow, () -> {}, isOver, reading -> {
            first = reading;
            job.termStores(reading.text.isPresent());
            expect(reading.text.orElse(""));
            if (reading.text.isEmpty()) {
                storage.ask(List.of(job));
            }
            Runnable answer = () -> then.accept(told().orElseGet(() ->
                    new Found(true, handedOver().or(() -> job.latestOf(expected)), reading.former, reading.restored)));
            if (isStored()
                    && expected.isEmpty()
                    && job.told().isPresent()
                    && handedOver().isEmpty()) {
                storage.ask(List.of(job)); // the key may have been quicker than the last text of its holder
                long patience = TimeUnit.MILLISECONDS.toNanos(job.during(term).answer());
                storage.agenda().at(storage.locks().time().nanos() + patience, answer);
            } else {
                answer.run();
            }
        });
    }

    /**
     * The last record of the term just before, if that term stored none and has stopped. So a deployment that turns the store on
     * goes on where it was. A text never overrules what that term has stored, because sending one takes no right.
     */
    private Optional<JobRecord> handedOver() {
        long stored = JobRecord.parse(expected).map(JobRecord::term).orElse(0L);
        return job.told()
                .flatMap(told -> JobRecord.parse(told.content()))
                .filter(told -> told.ending() != Ending.OPEN
                        && told.term() == term.previousToken().orElse(-1)
                        && told.term() > stored);
    }

    private Reading readNow(JobRecords store) {
        Optional<Instant> former =
                job.spec().formerId().flatMap(id -> store.enterFormerTicks(term.key(), id, term.token()));
        Optional<String> text = storage.isStoredNow() ? Optional.of(textIn(store)) : Optional.empty();
        if (text.filter(String::isEmpty).isPresent()) {
            storage.gone().warnBeside(job, store);
        }
        return new Reading(
                text,
                former.isPresent() ? OptionalLong.of(former.get().toEpochMilli()) : OptionalLong.empty(),
                store.isRestored(job.id())); // asked after the read, so that a restart in between counts
    }

    private void expect(String text) {
        expected = text;
        version = Math.max(version, versionOf(text));
    }

    private long versionOf(String text) {
        return SharedRecord.of(job.id(), text).stamp().version();
    }

    private String textIn(JobRecords store) {
        return store.read(List.of(job.id())).getOrDefault(job.id(), "");
    }

    /** The record that other nodes have told; empty unless this term knows that there is no store. */
    Optional<Found> told() {
        Reading reading = first;
        return reading == null || reading.text.isPresent()
                ? Optional.empty()
                : Optional.of(new Found(
                        false, job.told().flatMap(told -> JobRecord.parse(told.content())), reading.former, false));
    }

    boolean isStored() {
        return first != null && first.text.isPresent();
    }

    /** Calls {@code failed} after each try that will be repeated, and at last either {@code written} or {@code conflict}. */
    void write(
            JobAction.Write write,
            Runnable failed,
            Consumer<Boolean> written,
            BiConsumer<Optional<JobRecord>, Boolean> conflict) {
        Function<JobRecords, Boolean> mayBegin = store -> beginFormerTick(store, write.begins());
        if (isStored()) {
            store(write, mayBegin, failed, written, conflict);
            return;
        }
        job.notifier().recorded(() -> told().flatMap(Found::record), write.record());
        boolean isSent = term.isHeld() && storage.tell(job, write.record());
        if (write.begins().isPresent() && job.spec().formerId().isPresent()) {
            storage.insist(true, mayBegin, failed, isOver, written);
        } else if (isSent && write.record().ending() != Ending.OPEN) {
            whenEchoed = () ->
                    written.accept(true); // the locks may be closed next, which would lose a text that is still queued
        } else {
            storage.agenda().execute(() -> written.accept(true));
        }
    }

    /** A record of this job has arrived, perhaps this term's own. */
    void heard() {
        Runnable echoed = whenEchoed;
        if (echoed != null && job.isEchoed()) {
            whenEchoed = null;
            echoed.run();
        }
    }

    /**
     * Repeats the same text until its fate is known, because an attempt that failed may have been carried out. Such a text is
     * written once more, because it may be visible without being durable, as after a cancelled wait for a synchronous standby.
     */
    private void store(
            JobAction.Write write,
            Function<JobRecords, Boolean> mayBegin,
            Runnable failed,
            Consumer<Boolean> written,
            BiConsumer<Optional<JobRecord>, Boolean> conflict) {
        String before = expected;
        Stamp stamp = Stamp.above(version, term.token(), storage.id());
        String text = new SharedRecord(job.id(), stamp, write.record().content() + job.mark()).text();
        Function<JobRecords, Writing> attempt = store -> {
            boolean isWritten = store.replace(job.id(), before, text) || store.replace(job.id(), text, text);
            String stored = isWritten ? text : textIn(store);
            return stored.equals(text)
                    ? new Writing(Optional.empty(), mayBegin.apply(store))
                    : new Writing(Optional.of(stored), false);
        };
        storage.insist(write.begins().isPresent(), attempt, failed, isOver, writing -> {
            if (writing.other.isEmpty()) {
                job.notifier().recorded(() -> handedOver().or(() -> JobRecord.parse(before)), write.record());
                expect(text);
                storage.answered();
                written.accept(writing.mayBegin);
            } else if (term.isHeld()) { // only the holder may write over the record of somebody else
                boolean isOlder = versionOf(writing.other.get()) <= version;
                expect(writing.other.get());
                conflict.accept(job.latestOf(expected), isOlder);
            } else if (!isOver.getAsBoolean()) {
                storage.later(() -> store(write, mayBegin, failed, written, conflict));
            }
        });
    }

    private boolean beginFormerTick(JobRecords store, Optional<RunRecord> begins) {
        RunRecord run =
                begins.filter(each -> each.attempt() == 1 && !each.byHand()).orElse(null);
        String id = job.spec().formerId().orElse(null);
        return run == null || id == null || store.beginFormerTick(term.key(), id, term.token(), run.tick());
    }

    /** Keeps the last record of a term that has ended. After a lost key, it may know more than the store or the other nodes. */
    void leave(JobRecord last) {
        job.remember(last);
        JobRecord told = told().flatMap(Found::record).orElse(null);
        if (told != null
                && told.term() == last.term()
                && !(job.isEchoed() && told.content().equals(last.content()))) {
            storage.tell(job, last);
        }
    }
}
