package dev.highlander.internal.reservation;

import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The record that says whether a key is reserved. A free record is kept, so that a successor can tell it from a lost one.
 *
 * <p>Its text is {@code reservation KEY TOKEN NODE MILLIS WITHIN HAS-LOCK WRITTEN-AT VERSION WRITE [FINGERPRINT]}, where the fingerprint
 * is {@code PORT.HASH}.
 *
 * @param key in its normal form
 * @param token the term that has reserved or freed the key
 * @param length how long the run outlasts its lease or this write; zero if the key is free
 * @param within the term of a {@code same-machine} key whose deadline also ends this reservation; empty if there is none
 * @param hasLock whether the node still had its lock at this write. Only the status reads it
 * @param writtenAt the wall clock of that node, in milliseconds. Only the status reads it
 * @param version orders the writes with one token
 * @param write names this write. No text is written twice, so a successor sees each renewal, and a delayed write can't succeed
 * @param fingerprint the {@link ProcessPort} of the process that has the run, even if another one has written this text; empty if a
 *     restart can't prove its death
 */
public record Reservation(
        Key key,
        long token,
        String node,
        Duration length,
        String within,
        boolean hasLock,
        long writtenAt,
        long version,
        String write,
        String fingerprint) {
    /** The length of a reservation by default. */
    public static final Duration USUAL = Duration.ofMinutes(3);

    public static final Duration MAX_LENGTH = Duration.ofDays(1);

    private static final String WORD = "reservation";

    public Reservation {
        if (length.isNegative() || length.compareTo(MAX_LENGTH) > 0) {
            throw new IllegalArgumentException("A reservation of " + length + " is out of range.");
        }
    }

    /** A record without a fingerprint, as the agent writes it. */
    public Reservation(
            Key key,
            long token,
            String node,
            Duration length,
            String within,
            boolean hasLock,
            long writtenAt,
            long version,
            String write) {
        this(key, token, node, length, within, hasLock, writtenAt, version, write, "");
    }

    /** Throws {@link IllegalArgumentException} for a wrong value of {@code outlast}. Less than a lease would leave no time for a renewal. */
    public static void checkSetting(Duration outlast, Optional<Lease> lease) {
        Duration min = lease.map(Lease::length).orElse(Lease.MIN);
        if (!outlast.isZero() && (outlast.compareTo(min) < 0 || outlast.compareTo(MAX_LENGTH) > 0)) {
            throw new IllegalArgumentException(
                    "An outlast of " + DurationText.of(outlast) + " is out of range. Use at least the lease ("
                            + DurationText.of(min) + ") and at most a day, or 0 to reserve nothing.");
        }
    }

    public static String idOf(Key key) {
        return SharedRecord.nameOf(WORD + " " + key.normal());
    }

    /** Names a term as {@link #within} does. {@code id} is that of its key's record. */
    public static String termOf(String id, long token) {
        return id + "." + token;
    }

    /** Returns the reservations in {@code texts} that are not free. */
    public static List<Reservation> openIn(Collection<String> texts) {
        return texts.stream()
                .flatMap(text -> parse(text).stream())
                .filter(each -> !each.isFree())
                .toList();
    }

    /** Empty if the text is another kind of record, or damaged. */
    public static Optional<Reservation> parse(String text) {
        return MessageCodec.readFirst(text, WORD, Reservation::of);
    }

    private static Reservation of(String[] words) {
        return new Reservation(
                Key.parse(words[1]),
                Long.parseLong(words[2]),
                words[3],
                Duration.ofMillis(Long.parseLong(words[4])),
                words[5],
                Boolean.parseBoolean(words[6]),
                Long.parseLong(words[7]),
                Long.parseLong(words[8]),
                words[9],
                words.length > 10 ? words[10] : "");
    }

    /**
     * Reads the text under the id of {@code key}. A missing record is free, and a damaged one counts as a usual reservation. Both have
     * the token 0, and so precede every other record.
     */
    public static Reservation stored(Key key, String text) {
        Reservation read = parse(text).orElse(null);
        return read != null
                ? read
                : new Reservation(key, 0, "", text.isEmpty() ? Duration.ZERO : USUAL, "", false, 0, 0, "");
    }

    public String text() {
        String text = MessageCodec.message(
                WORD, key, token, node, length.toMillis(), within, hasLock, writtenAt, version, write);
        return fingerprint.isEmpty() ? text : MessageCodec.message(text, fingerprint);
    }

    /** Whether a restart of the run's process would free this reservation. */
    public boolean endsByRestart() {
        return !isFree() && !fingerprint.isEmpty();
    }

    public boolean isDamaged() {
        return token == 0 && !isFree();
    }

    public boolean isFree() {
        return length.isZero();
    }

    /** How long a successor waits for one text. As in a settle, the extra quarter covers clocks that are 10 % slow or fast. */
    public Duration waitingTime() {
        return waitingTime(length);
    }

    public static Duration waitingTime(Duration length) {
        return length.multipliedBy(5).dividedBy(4);
    }

    /** The record with which a successor or an operator ends this reservation. */
    public Reservation freed(String byWrite) {
        return new Reservation(
                key, token, node, Duration.ZERO, within, hasLock, writtenAt, version + 1, byWrite, fingerprint);
    }

    Reservation repeated(String byWrite) {
        return new Reservation(key, token, node, length, within, hasLock, writtenAt, version, byWrite, fingerprint);
    }

    /** Whether {@link #within} names the same key as {@code term}, but not that term. False if either is empty. */
    boolean isWithinAnotherTermOf(String term) {
        return !term.isEmpty()
                && within.startsWith(term.substring(0, term.lastIndexOf('.') + 1))
                && !within.equals(term);
    }

    boolean precedes(Reservation other) {
        return token < other.token || (token == other.token && version < other.version);
    }
}
