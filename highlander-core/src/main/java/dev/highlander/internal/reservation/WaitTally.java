package dev.highlander.internal.reservation;

import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.util.Optional;

/**
 * The progress of the wait for a reservation, which one waiting term leaves to the next. It is stored in a record of its own, because a
 * waiting node may take any change of the reservation for a renewal. Losing it only costs time.
 *
 * @param hash names one exact text of the reservation
 * @param stood how long that text has stood unchanged since a startable hold first saw it
 * @param first the first of a row of terms that have only waited
 * @param last the last of these terms
 * @param previous the term before {@code first}; zero if it is unknown
 */
public record WaitTally(String hash, Duration stood, long first, long last, long previous) {
    static final WaitTally NONE = new WaitTally("", Duration.ZERO, 0, 0, 0);

    private static final String WORD = "waited";

    public static String idOf(Key key) {
        return SharedRecord.nameOf(WORD + " " + key.normal());
    }

    /** Empty if there is no record, or a damaged one. */
    public static Optional<WaitTally> parse(String text) {
        return MessageCodec.readFirst(text, WORD, WaitTally::of);
    }

    private static WaitTally of(String[] words) {
        return new WaitTally(
                words[1],
                Duration.ofMillis(Integer.parseInt(words[2])),
                Long.parseLong(words[3]),
                Long.parseLong(words[4]),
                Long.parseLong(words[5]));
    }

    public String text() {
        return MessageCodec.message(WORD, hash, stood.toMillis(), first, last, previous);
    }
}
