package dev.highlander.cli.report;

import dev.highlander.Standstill;
import dev.highlander.Status;
import dev.highlander.cli.input.FailedException;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Holder;
import dev.highlander.lock.KeyDirectory;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads the holders of keys, and the standstills. */
public interface StatusSource {
    /** Throws {@link FailedException} if the lock service can't be asked. */
    Look look();

    /**
     * A {@link Status} in the form of the output.
     *
     * @param gaps sentences that say why it may be incomplete
     * @param jobs the last and next runs of scheduled jobs
     * @param files the job files of the running agents
     */
    record Look(List<Row> rows, List<Standstill> standstills, List<String> gaps, List<JobStatus> jobs, JobFiles files) {
        public Look(List<Row> rows, List<Standstill> standstills, List<String> gaps) {
            this(rows, standstills, gaps, List.of(), JobFiles.NONE);
        }
    }

    /**
     * A key with its holder and its standbys, in the form of the JSON output.
     *
     * @param state {@code running}, {@code held} (the holder is settling or stopping), {@code silent} (the holder does not
     *     answer), or {@code wanted} (no node holds it). A job of an agent may also be {@code idle}, {@code paused},
     *     {@code failing}, {@code ended} or {@code unfit}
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
            Optional<Holder> holder = entry.holder();
            return new Row(
                    entry.key().toString(),
                    entry.state().name().toLowerCase(Locale.ROOT),
                    holder.map(Holder::node),
                    holder.flatMap(Holder::since),
                    holder.map(Holder::token).orElse(OptionalLong.empty()),
                    holder.flatMap(Holder::address),
                    entry.waiting());
        }

        static Row wanted(String key) {
            return new Row(
                    key,
                    "wanted",
                    Optional.empty(),
                    Optional.empty(),
                    OptionalLong.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        Row as(String other) {
            return new Row(key, other, node, since, token, address, waiting);
        }
    }
}
