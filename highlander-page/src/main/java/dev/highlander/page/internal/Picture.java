package dev.highlander.page.internal;

import dev.highlander.Standstill;
import dev.highlander.internal.job.record.FailedRuns;
import dev.highlander.internal.singleton.Endings;
import dev.highlander.internal.verdict.Concern;
import dev.highlander.internal.verdict.Concern.Level;
import dev.highlander.internal.verdict.KeyState;
import dev.highlander.internal.verdict.KeyVerdict;
import dev.highlander.internal.verdict.ListVerdict;
import dev.highlander.internal.verdict.NodeVerdict;
import dev.highlander.internal.verdict.Verdict;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.lock.Holder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * All that the page shows. The components are the fields of the JSON API, which docs/reference/page.md describes.
 *
 * @param at when the lock service last answered; empty if it never has
 * @param error why the latest reading failed
 */
public record Picture(
        Site site,
        Optional<Instant> at,
        Optional<String> error,
        Verdict.Overall verdict,
        String headline,
        Past history,
        List<Concern> concerns,
        List<KeyView> keys,
        List<NodeVerdict> nodes) {
    /** Whether viewers may use a part of the API. */
    public enum Permit {
        ON,
        TOKEN,
        OFF
    }

    /**
     * The place that serves the page.
     *
     * @param source names the lock service or the node, without secrets
     * @param controlHint a sentence that says how to switch control on
     */
    public record Site(
            String namespace, String source, Permit control, String controlHint, Permit output, String outputHint) {}

    /** How well the end of a term or of its work is known. */
    enum Precision {
        EXACT,
        LAST_SEEN,
        AT_LATEST
    }

    /** The situation in which the page first saw that a term had ended. That is often the cause of the term's end, but no proof of it. */
    enum Circumstance {
        PAUSE,
        DRAIN,
        OUTAGE,
        NODE_GONE,
        NODE_UP
    }

    /** {@code shortened} says whether older terms or runs are left out. */
    record Past(boolean storesTerms, boolean storesRuns, Instant seenSince, boolean shortened) {}

    /**
     * One key.
     *
     * @param sameMachine the shared key of a job. A shared key names itself
     * @param jobs has only the first failing ones of the listed jobs, which {@code list} counts
     */
    record KeyView(
            String key,
            KeyState state,
            Optional<Level> level,
            Optional<Holder> holder,
            Optional<List<String>> standbys,
            Optional<Standstill> pause,
            Optional<String> sameMachine,
            List<JobView> jobs,
            Optional<ListVerdict.Counts> list,
            List<TermView> terms,
            List<Interruption> interruptions) {
        /** A shortened list keeps the latest loss or failure, and an operator's latest move, unless this many terms have followed. */
        private static final int MAX_AFTER_RARE_END = 20;

        KeyView withLatest(int max) {
            List<JobView> shortened =
                    jobs.stream().map(job -> job.withLatest(max)).toList();
            int toLoss = lengthUpTo(term -> term.lost || Endings.isFailure(term.reason.orElse("")));
            int toMove = lengthUpTo(term -> term.reason.equals(Optional.of(Endings.MOVED)));
            int kept = Math.max(max, Math.max(toLoss, toMove));
            return new KeyView(
                    key,
                    state,
                    level,
                    holder,
                    standbys,
                    pause,
                    sameMachine,
                    shortened,
                    list,
                    first(terms, kept),
                    first(interruptions, max));
        }

        /** Puts a listed job that a viewer has asked for before the others. */
        KeyView with(JobView found) {
            List<JobView> all = Stream.concat(
                            Stream.of(found), jobs.stream().filter(job -> !job.name.equals(found.name)))
                    .toList();
            return new KeyView(
                    key, state, level, holder, standbys, pause, sameMachine, all, list, terms, interruptions);
        }

        /** The number of terms up to the latest rare one. Zero if there is none, or if it is too old. */
        private int lengthUpTo(Predicate<TermView> isRare) {
            int before = (int) terms.stream().takeWhile(isRare.negate()).count();
            return before < Math.min(terms.size(), MAX_AFTER_RARE_END) ? before + 1 : 0;
        }

        int entries(int max) {
            return Math.min(terms.size(), max)
                    + Math.min(interruptions.size(), max)
                    + jobs.stream()
                            .mapToInt(job -> Math.min(job.runs.size(), max))
                            .sum();
        }
    }

    /**
     * One job.
     *
     * @param failed whether a run has failed since the last success, even if the job is running again
     */
    record JobView(
            String name,
            boolean listed,
            KeyState state,
            Optional<Level> level,
            String schedule,
            Optional<Instant> next,
            Optional<Instant> lastSuccess,
            boolean overdue,
            boolean failed,
            boolean manualRunWaiting,
            Optional<String> problem,
            List<RunRecord> runs) {
        static JobView of(KeyVerdict.Job verdict, boolean isListed) {
            JobStatus job = verdict.status();
            return new JobView(
                    job.name(),
                    isListed,
                    verdict.state(),
                    Concern.worst(verdict.concerns()),
                    job.schedule(),
                    job.next(),
                    job.lastSuccess(),
                    job.overdue(),
                    hasFailedSinceSuccess(job),
                    verdict.concerns().stream().map(Concern::code).anyMatch(Concern.Code.RUN_WAITING.name()::equals),
                    job.problem(),
                    job.history());
        }

        /** A full history keeps the last failure, but may have dropped a success after it. */
        private static boolean hasFailedSinceSuccess(JobStatus job) {
            return job.history().stream()
                    .takeWhile(run -> run.outcome() != RunRecord.Outcome.SUCCEEDED)
                    .filter(FailedRuns::hasFailed)
                    .flatMap(run -> run.began().stream())
                    .anyMatch(began -> job.lastSuccess().filter(began::isBefore).isEmpty());
        }

        JobView withLatest(int max) {
            return new JobView(
                    name,
                    listed,
                    state,
                    level,
                    schedule,
                    next,
                    lastSuccess,
                    overdue,
                    failed,
                    manualRunWaiting,
                    problem,
                    first(runs, max));
        }
    }

    /**
     * {@code ended} and {@code precision} are empty while the term lasts.
     *
     * @param missed the first reading without this term. Nothing is known about the time between {@code ended} and then
     */
    record TermView(
            String node,
            OptionalLong token,
            Instant began,
            Optional<Instant> ended,
            Optional<Precision> precision,
            Optional<Instant> missed,
            boolean lost,
            Optional<String> reason,
            Optional<Circumstance> seen,
            Work work) {}

    /**
     * When the page has seen the work of a term run. Only these times limit a downtime, because the term itself includes the wait for a
     * reservation, a slow start and a slow stop.
     *
     * @param firstSeen the end of the first such reading
     * @param lastSeen the beginning of the last one, less the age of the node's latest sign of work; empty if that sign has proved unreliable
     * @param missed the first reading after that which showed the term without its work
     */
    record Work(Optional<Instant> firstSeen, Optional<Instant> lastSeen, Optional<Instant> missed) {
        static final Work UNSEEN = new Work(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * A period within a term in which the page could not confirm the work. The work may have run anyway.
     *
     * @param precision how well {@code began} is known
     */
    record Interruption(String node, Instant began, Precision precision, Instant ended) {}

    /** Leaves out the older terms and runs of each key, so that about {@code entries} remain. Each list keeps two. */
    Picture limitedTo(int entries) {
        int whole =
                keys.stream().mapToInt(key -> key.entries(Integer.MAX_VALUE)).sum();
        if (whole <= entries) {
            return this;
        }
        int max = IntStream.iterate(100, each -> each > 2, each -> each - 1)
                .filter(each -> keys.stream().mapToInt(key -> key.entries(each)).sum() <= entries)
                .findFirst()
                .orElse(2);
        Past past = new Past(history.storesTerms, history.storesRuns, history.seenSince, true);
        List<KeyView> shortened = keys.stream().map(key -> key.withLatest(max)).toList();
        return new Picture(site, at, error, verdict, headline, past, concerns, shortened, nodes);
    }

    /** Leaves out all other keys, and adds the listed {@code job}. {@code whole} is the verdict that this picture shows. */
    Picture only(String key, Optional<String> job, Verdict whole) {
        Verdict part = whole.only(each -> each.toString().equals(key));
        List<Concern> own = part.concerns().stream()
                .map(concern -> concern.about(List.of()))
                .toList();
        Optional<JobView> found = part.keys().stream()
                .flatMap(each -> each.list().stream())
                .flatMap(list -> job.flatMap(list::job).stream())
                .findFirst()
                .map(listed -> JobView.of(listed, true));
        List<KeyView> views = keys.stream()
                .filter(each -> each.key.equals(key))
                .map(each -> found.map(each::with).orElse(each))
                .toList();
        return new Picture(site, at, error, part.overall(), part.headline(), history, own, views, nodes);
    }

    private static <T> List<T> first(List<T> all, int max) {
        return all.subList(0, Math.min(all.size(), max));
    }
}
