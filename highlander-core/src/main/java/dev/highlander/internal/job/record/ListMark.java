package dev.highlander.internal.job.record;

import dev.highlander.internal.shared.MessageCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The part of a reader's record that describes its listed jobs. It follows the content of that record, so the next holder gets its proof
 * with the same write, and a standby gets a summary without reading thousands of records.
 *
 * @param doubtedTerm the token of the latest term whose writes may be missing, or zero
 * @param waitedUntil the latest time at which a listed job was seen to wait for its turn, or zero
 */
public record ListMark(long doubtedTerm, long waitedUntil, Counts counts, Refusal refusal) {
    public static final ListMark NONE = new ListMark(0, 0, new Counts(0, 0, 0, List.of()), Refusal.NONE);
    public static final int MAX_JOBS = 10_000;

    private static final String HEAD = "job-lists";
    private static final String FAILING = "job-fails";
    private static final int MAX_NAMES = 10;
    /** Leaves room for the reader's own history. */
    private static final int MAX_LENGTH_OF_NAMES = 700;

    /** {@code failingNames} has the first few of the failing jobs. */
    public record Counts(int listed, int waiting, int failing, List<String> failingNames) {
        public static Counts of(int listed, int waiting, List<String> failing) {
            List<String> names = new ArrayList<>();
            int length = 0;
            for (String name : failing.stream().sorted().limit(MAX_NAMES).toList()) {
                length += MessageCodec.message(FAILING, name).length() + 1;
                if (length <= MAX_LENGTH_OF_NAMES) {
                    names.add(name);
                }
            }
            return new Counts(listed, waiting, failing.size(), List.copyOf(names));
        }
    }

    /** Why a row has got no job. The names are part of the format. */
    public enum Cause {
        NONE,
        INVALID_NAME,
        REPEATED_NAME,
        TOO_MANY
    }

    /** The rows of one reading that have got no job. {@code cause} and {@code name} are those of the first one. */
    public record Refusal(int rows, Cause cause, String name) {
        public static final Refusal NONE = new Refusal(0, Cause.NONE, "");

        public Refusal and(Cause why, String row) {
            return rows == 0 ? new Refusal(1, why, JobRecord.fitted(row)) : new Refusal(rows + 1, cause, name);
        }

        public Optional<String> sentence() {
            String first = (rows == 1
                            ? "The list has no job for the row \""
                            : "The list has no jobs for " + rows + " rows, such as \"")
                    + name + "\", because ";
            return switch (cause) {
                case NONE -> Optional.empty();
                case INVALID_NAME ->
                    Optional.of(
                            first
                                    + "that name is not valid. Use 1 to 200 bytes, without control characters and without a leading #.");
                case REPEATED_NAME ->
                    Optional.of(first + "the key already has a job of that name. Give each row a name of its own.");
                case TOO_MANY ->
                    Optional.of(first + "it is limited to " + MAX_JOBS + " jobs. Spread the rows over several keys.");
            };
        }
    }

    public ListMark with(Refusal next) {
        return new ListMark(doubtedTerm, waitedUntil, counts, next);
    }

    /** Returns the mark with the counts of the time {@code now}. */
    public ListMark with(Counts next, long now) {
        return new ListMark(doubtedTerm, next.waiting > 0 ? now : waitedUntil, next, refusal);
    }

    /** The failing jobs and the refused rows, because neither gets its work done. */
    public int failingRows() {
        return counts.failing + refusal.rows;
    }

    /** The messages that follow the content of the reader's record. */
    public String text() {
        StringBuilder text = new StringBuilder(";")
                .append(MessageCodec.message(
                        HEAD,
                        doubtedTerm,
                        waitedUntil,
                        counts.listed,
                        counts.waiting,
                        counts.failing,
                        refusal.rows,
                        MessageCodec.word(refusal.cause),
                        refusal.name));
        counts.failingNames.forEach(name -> text.append(';').append(MessageCodec.message(FAILING, name)));
        return text.toString();
    }

    /** Empty unless {@code text} is the record of a reader. */
    public static Optional<ListMark> in(String text) {
        if (!text.contains(";" + HEAD + " ")) {
            return Optional.empty();
        }
        List<String> names = MessageCodec.read(text, FAILING, words -> MessageCodec.fitted(words[1]));
        return MessageCodec.readFirst(
                text,
                HEAD,
                words -> new ListMark(
                        Long.parseLong(words[1]),
                        Long.parseLong(words[2]),
                        new Counts(
                                Integer.parseInt(words[3]),
                                Integer.parseInt(words[4]),
                                Integer.parseInt(words[5]),
                                names),
                        new Refusal(
                                Integer.parseInt(words[6]),
                                MessageCodec.constant(Cause.class, words[7]),
                                JobRecord.fitted(words[8]))));
    }
}
