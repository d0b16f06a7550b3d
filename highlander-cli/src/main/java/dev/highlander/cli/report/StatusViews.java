package dev.highlander.cli.report;

import dev.highlander.Standstill;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.internal.job.request.History;
import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.verdict.JobFiles;
import dev.highlander.internal.verdict.KeyState;
import dev.highlander.internal.verdict.KeyVerdict;
import dev.highlander.internal.verdict.Reading;
import dev.highlander.internal.verdict.Reading.Gap;
import dev.highlander.internal.verdict.Verdict;
import dev.highlander.lock.Key;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts the verdicts on a series of readings into the form of the output. */
public final class StatusViews implements StatusSource {
    private final Supplier<Reading> readings;
    private final Optional<Key> only;
    private Verdict verdict = Verdict.NONE;
    private String similar = "";

    /** With {@code only}, all drains are still shown, because each drained node may be a standby of that key. */
    public StatusViews(Supplier<Reading> readings, Optional<Key> only) {
        this.readings = readings;
        this.only = only;
    }

    @Override
    public StatusView look() {
        Reading reading = readings.get();
        Predicate<Key> isWanted = key -> only.isEmpty()
                || only.get().normal().equals(key.normal())
                || reading.isListedAs().test(only.get(), key);
        verdict = Verdict.of(reading, verdict).only(isWanted);
        similar = only.filter(_ -> verdict.keys().isEmpty())
                .map(key -> similar(key, reading))
                .orElse("");
        List<JobFiles.Job> files = reading.files().jobs().stream()
                .filter(job -> isWanted.test(Key.parse(job.key())))
                .toList();
        Set<Key> scheduled = files.stream()
                .filter(JobFiles.Job::isScheduled)
                .map(job -> Key.parse(job.key()).normal())
                .collect(Collectors.toSet());

        return new StatusView(
                verdict.keys().stream()
                        .flatMap(key -> rows(key, scheduled.contains(key.key().normal())))
                        .toList(),
                reading.standstills().stream()
                        .filter(each -> each.kind() == Standstill.Kind.NODE || isWanted.test(Key.parse(each.name())))
                        .toList(),
                Stream.concat(
                                reading.gaps().stream().map(Gap::why),
                                Sentences.silence(reading.nodes().silent()).stream())
                        .toList(),
                verdict.shown(verdict.withoutSummedUp(reading.jobs())).stream()
                        .filter(job -> isWanted.test(job.key()) && !History.isRemoved(job))
                        .toList(),
                verdict.keys().stream()
                        .flatMap(key -> key.list().map(list -> ListRow.of(key.key(), list.counts())).stream())
                        .toList(),
                new JobFiles(reading.files().agents(), files),
                verdict.overall(),
                verdict.headline(),
                verdict.concerns());
    }

    /** The suggestion of the latest look, if the wanted key is unknown. */
    public String similar() {
        return similar;
    }

    /** Returns a question that suggests a known key for an unknown one. It begins with a blank, or is empty. */
    public static String similar(Key key, Reading reading) {
        List<String> known = Verdict.of(reading, Verdict.NONE).keys().stream()
                .map(each -> each.key().toString())
                .toList();
        return known.contains(key.toString()) ? "" : PrintableText.of(Sentences.similar(key.toString(), known));
    }

    /** See {@link Verdict#pendingSince}. */
    public Optional<Instant> pendingSince() {
        return verdict.pendingSince();
    }

    /** Scripts rely on the lock service's own word for a holder, such as {@code held} on tables, except for the jobs of agents. */
    private static Stream<Row> rows(KeyVerdict key, boolean isJobOfAgent) {
        if (key.entries().isEmpty()) {
            boolean hasRow = key.state() != KeyState.GONE && key.state() != KeyState.IDLE;
            return hasRow
                    ? Stream.of(Row.of(key.key(), key.state(), Optional.empty(), key.standbys()))
                    : Stream.empty();
        }
        return key.entries().stream()
                .map(entry -> Row.of(
                        key.key(),
                        isJobOfAgent || entry.holder().isEmpty() ? key.state() : entry.state(),
                        entry.holder(),
                        key.standbys()));
    }
}
