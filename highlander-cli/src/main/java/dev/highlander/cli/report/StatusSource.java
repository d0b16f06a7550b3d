package dev.highlander.cli.report;

import dev.highlander.Standstill;
import dev.highlander.cli.input.FailedException;
import dev.highlander.internal.verdict.Concern;
import dev.highlander.internal.verdict.JobFiles;
import dev.highlander.internal.verdict.ListVerdict;
import dev.highlander.internal.verdict.Verdict;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads and judges a namespace. */
public interface StatusSource {
    /** Throws {@link FailedException} if the lock service can't be asked. */
    StatusView look();

    /**
     * A {@link Verdict} in the form of the output.
     *
     * @param gaps sentences that say why it may be incomplete
     * @param jobs the last and next runs of scheduled jobs
     * @param lists sums up the listed jobs, of which {@code jobs} has only the first failing ones
     * @param files the job files of the running agents
     */
    record StatusView(
            List<Row> rows,
            List<Standstill> standstills,
            List<String> gaps,
            List<JobStatus> jobs,
            List<ListRow> lists,
            JobFiles files,
            Verdict.Overall verdict,
            String headline,
            List<Concern> concerns) {}

    /** The {@link ListVerdict.Counts} of a key, in the form of the JSON output. */
    record ListRow(String key, int listed, int running, int waiting, int failing, int refused) {
        static ListRow of(Key key, ListVerdict.Counts counts) {
            return new ListRow(
                    key.toString(),
                    counts.listed(),
                    counts.running(),
                    counts.waiting(),
                    counts.failing(),
                    counts.refused());
        }
    }

    /**
     * A key with its holder and its standbys, in the form of the JSON output.
     *
     * @param state a {@code KeyState} in lower case
     * @param node the holder, if there is one
     * @param waiting the standbys; absent if the lock service does not know them
     */
    record Row(
            String key,
            String state,
            Optional<String> node,
            Optional<Instant> since,
            OptionalLong token,
            Optional<String> address,
            Optional<List<String>> waiting) {
        public static Row of(KeyDirectory.Entry entry) {
            return of(entry.key(), entry.state(), entry.holder(), entry.waiting());
        }

        static Row of(Key key, Enum<?> state, Optional<Holder> holder, Optional<List<String>> waiting) {
            return new Row(
                    key.toString(),
                    state.name().toLowerCase(Locale.ROOT),
                    holder.map(Holder::node),
                    holder.flatMap(Holder::since),
                    holder.map(Holder::token).orElse(OptionalLong.empty()),
                    holder.flatMap(Holder::address),
                    waiting);
        }
    }
}
