package dev.highlander.page.internal;

import dev.highlander.Standstill;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.lock.Holder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * All that the page shows. The components are the fields of the JSON API, which docs/page-api.md describes.
 *
 * @param at when the lock service last answered; empty if it never has
 * @param error why the latest reading failed
 */
public record Picture(
        Site site,
        Optional<Instant> at,
        Optional<String> error,
        Past history,
        List<Concern> concerns,
        List<KeyView> keys,
        List<NodeView> nodes) {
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

    /** The state of a key. */
    public enum State {
        RUNNING,
        IDLE,
        HELD,
        SILENT,
        PAUSED,
        WANTED,
        FAILING,
        ENDED,
        UNFIT,
        GONE
    }

    /** The state of a node. */
    enum Presence {
        UP,
        SILENT,
        REFUSED,
        GONE
    }

    /** The most urgent comes first. */
    enum Level {
        PROBLEM,
        WARNING,
        NOTE
    }

    /** How well the end of a term is known. */
    enum Precision {
        EXACT,
        LAST_SEEN,
        AT_LATEST
    }

    /** {@code shortened} says whether older terms or runs are left out. */
    record Past(boolean storesTerms, boolean storesRuns, Instant seenSince, boolean shortened) {}

    record Concern(Level level, String what, String remedy, List<String> keys) {}

    record KeyView(
            String key,
            State state,
            Optional<Holder> holder,
            Optional<List<String>> standbys,
            Optional<Standstill> pause,
            List<JobView> jobs,
            List<TermView> terms) {
        KeyView withLatest(int most) {
            List<JobView> shortened =
                    jobs.stream().map(job -> job.withLatest(most)).toList();
            return new KeyView(key, state, holder, standbys, pause, shortened, first(terms, most));
        }

        int entries(int most) {
            return Math.min(terms.size(), most)
                    + jobs.stream()
                            .mapToInt(job -> Math.min(job.runs.size(), most))
                            .sum();
        }
    }

    record JobView(
            String name,
            String schedule,
            Optional<Instant> next,
            Optional<Instant> lastSuccess,
            boolean overdue,
            Optional<String> problem,
            List<RunRecord> runs) {
        static JobView of(JobStatus job) {
            return new JobView(
                    job.name(),
                    job.schedule(),
                    job.next(),
                    job.lastSuccess(),
                    job.overdue(),
                    job.problem(),
                    job.history());
        }

        JobView withLatest(int most) {
            return new JobView(name, schedule, next, lastSuccess, overdue, problem, first(runs, most));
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
            Optional<String> reason) {}

    record NodeView(String name, Presence state, Optional<Standstill> drain) {}

    /** Leaves out the older terms and runs of each key, so that about {@code entries} remain. Each list keeps two. */
    Picture limitedTo(int entries) {
        int whole =
                keys.stream().mapToInt(key -> key.entries(Integer.MAX_VALUE)).sum();
        if (whole <= entries) {
            return this;
        }
        int most = IntStream.iterate(100, each -> each > 2, each -> each - 1)
                .filter(each -> keys.stream().mapToInt(key -> key.entries(each)).sum() <= entries)
                .findFirst()
                .orElse(2);
        Past past = new Past(history.storesTerms, history.storesRuns, history.seenSince, true);
        return new Picture(
                site,
                at,
                error,
                past,
                concerns,
                keys.stream().map(key -> key.withLatest(most)).toList(),
                nodes);
    }

    /** Leaves out all other keys. */
    Picture only(String key) {
        List<Concern> own = concerns.stream()
                .filter(concern -> concern.keys.isEmpty() || concern.keys.contains(key))
                .map(concern -> new Concern(concern.level, concern.what, concern.remedy, List.of()))
                .toList();
        return new Picture(
                site,
                at,
                error,
                history,
                own,
                keys.stream().filter(each -> each.key.equals(key)).toList(),
                nodes);
    }

    private static <T> List<T> first(List<T> all, int most) {
        return all.subList(0, Math.min(all.size(), most));
    }
}
