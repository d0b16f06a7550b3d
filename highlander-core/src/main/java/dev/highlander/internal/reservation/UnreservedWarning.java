package dev.highlander.internal.reservation;

import dev.highlander.internal.shared.MessageCodec;
import java.util.List;

/**
 * Says that the singletons of a node can't reserve their keys, for a reason that the user has not chosen. The node tells it to
 * {@code highlander status}, also between runs. No lock depends on it.
 *
 * @param detail the nodes that would ignore a reservation, or the problem of the records
 */
public record UnreservedWarning(String node, UnreservedReason why, String detail) {
    public static final String RISK =
            "Without a reservation, an outage of the lock service leaves running work only seconds to stop, and can halt the JVM.";

    private static final String WORD = "claims-exposure";

    public String message() {
        return MessageCodec.message(WORD, node, MessageCodec.word(why), MessageCodec.fitted(detail));
    }

    public static List<UnreservedWarning> in(List<String> texts) {
        return MessageCodec.read(String.join(";", texts), WORD, UnreservedWarning::parse);
    }

    private static UnreservedWarning parse(String[] words) {
        return new UnreservedWarning(words[1], MessageCodec.constant(UnreservedReason.class, words[2]), words[3]);
    }

    /** The cause, and what to do about it. */
    public String remedy() {
        return why == UnreservedReason.NO_RECORDS
                ? "Reservations need the stored records of jobs. " + detail
                : why.advice(detail);
    }
}
