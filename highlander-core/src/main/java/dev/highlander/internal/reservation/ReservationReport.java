package dev.highlander.internal.reservation;

import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The {@link ReservationStatus} of one singleton, as its node tells it to {@code highlander status}. No lock depends on it.
 *
 * @param key in its normal form
 * @param remaining the rest of a successor's wait, unless the reservation is renewed or freed
 * @param token the term of the child; zero if there is no child
 * @param since the start of that term
 */
public record ReservationReport(
        Key key, String node, Kind kind, String detail, Duration remaining, long token, Instant since) {
    private static final String REPORT = "claims-reservation";
    private static final String KNOWN = "claims-know-reservations";

    /** All nodes hear an answer, and one unreadable table can hold up a thousand keys. */
    private static final int MAX_TEXTS = 10;

    /** Whether the node has the lock, but may not start yet. */
    public boolean isHeldUp() {
        return kind == Kind.WAITS || kind == Kind.UNKNOWN;
    }

    public boolean isDamaged() {
        return kind == Kind.WAITS && detail.isEmpty();
    }

    /** Writes a node's answer. It is never empty, so that a reader can tell this node from an older one. */
    public static List<String> write(String node, Stream<ReservationReport> all) {
        Stream<String> reports = all.filter(each -> each.kind != Kind.RESERVED)
                .sorted(Comparator.comparingInt(each -> each.detail.length()))
                .map(ReservationReport::message);
        return MessageCodec.texts(Stream.concat(Stream.of(MessageCodec.message(KNOWN, node)), reports)
                        .toList())
                .stream()
                .limit(MAX_TEXTS)
                .toList();
    }

    private String message() {
        return MessageCodec.message(
                REPORT,
                key,
                node,
                MessageCodec.word(kind),
                MessageCodec.fitted(detail),
                remaining.toMillis(),
                token,
                since.toEpochMilli());
    }

    /** Returns the latest report on each hold in {@code texts}. */
    public static List<ReservationReport> in(List<String> texts) {
        Map<List<?>, ReservationReport> latest = new LinkedHashMap<>();
        MessageCodec.read(String.join(";", texts), REPORT, ReservationReport::parse)
                .forEach(each -> latest.put(List.of(each.key, each.node, each.token), each));
        return List.copyOf(latest.values());
    }

    private static ReservationReport parse(String[] words) {
        return new ReservationReport(
                Key.parse(words[1]),
                words[2],
                MessageCodec.constant(Kind.class, words[3]),
                words[4],
                Duration.ofMillis(Long.parseLong(words[5])),
                Long.parseLong(words[6]),
                Instant.ofEpochMilli(Long.parseLong(words[7])));
    }

    /** Returns the nodes whose answers in {@code texts} show that they know reservations. */
    public static Set<String> sendersIn(List<String> texts) {
        return Set.copyOf(MessageCodec.read(String.join(";", texts), KNOWN, words -> words[1]));
    }
}
