package dev.highlander.internal.job.record;

import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import java.util.Map;
import java.util.Optional;

/**
 * Says that a person knows of one failure of a job. It is stored among the {@link KeyRecords}, because a holder that does not know it would
 * erase it from the job's own record. Each job has at most one.
 *
 * @param tick the last tick of the entry, in milliseconds. Missed ticks share an entry, and each new one is a new failure
 */
public record Acknowledgement(long token, long tick, int attempt, String asker) {
    private static final String HEAD = "acknowledged";

    public static Acknowledgement of(RunRecord failure, String asker) {
        return new Acknowledgement(failure.token(), failure.lastTick().toEpochMilli(), failure.attempt(), asker);
    }

    /** Finds the acknowledgement of the job's latest result. A damaged one counts as absent, so it hides nothing. */
    public static Optional<Acknowledgement> find(JobStatus job, Map<String, String> keyRecords) {
        String text = keyRecords.getOrDefault(idOf(JobRecord.idOf(job.key(), job.name())), "");
        return Entries.lastResult(job.history())
                .flatMap(run -> parse(text).filter(found -> found.equals(of(run, found.asker))));
    }

    public static String idOf(String jobId) {
        return SharedRecord.nameOf(HEAD + " " + jobId);
    }

    public String text() {
        return MessageCodec.message(HEAD, token, tick, attempt, MessageCodec.fitted(asker));
    }

    private static Optional<Acknowledgement> parse(String text) {
        return MessageCodec.readFirst(text, HEAD, Acknowledgement::read);
    }

    private static Acknowledgement read(String[] words) {
        return new Acknowledgement(
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Integer.parseInt(words[3]),
                MessageCodec.fitted(words[4]));
    }
}
