package dev.highlander.internal.hint;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.lock.Key;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Messages between nodes to hand a key over, or to run nothing for now, in the format of {@link MessageCodec}. */
public sealed interface MoveMessage {
    /** A node's current relation to a key. The constants are ordered from strongest to weakest. */
    enum Share {
        HAS,
        WAITS,
        /** The node leaves the key to others for a while. */
        LEAVES
    }

    /** Asks who has the key or waits for it. */
    record Contenders(Key key) implements MoveMessage {}

    /** The answer to {@link Contenders}. Requests to the sender are addressed to its {@code id}. */
    record Contends(String id, Key key, Share share, String node) implements MoveMessage {}

    /** Asks the contender {@code id} to leave the key to others. {@code asker} is for its log. */
    record Leave(String id, Key key, long nanos, String asker) implements MoveMessage {
        static final long LONGEST_NANOS = TimeUnit.DAYS.toNanos(1);

        public Leave {
            if (nanos < 0 || nanos > LONGEST_NANOS) {
                throw new IllegalArgumentException("Nobody leaves a key for " + nanos + " ns.");
            }
            MessageCodec.check(asker);
        }
    }

    /** Begins a standstill. The lock service stores the same text as a note. */
    record Begin(Standstill what) implements MoveMessage {}

    /** Ends a standstill. {@code at} distinguishes this request from others, and {@code asker} is for the logs. */
    record End(Kind kind, String name, Instant at, String asker) implements MoveMessage {
        public End {
            MessageCodec.check(asker);
            checkName(kind, name);
        }

        String id() {
            return idOf(kind, name);
        }
    }

    /**
     * The answer to {@link Begin} and {@link End} from an affected node. {@code busy} is true while the node still has
     * a child to stop.
     */
    record Obeys(String id, String about, boolean busy, String node) implements MoveMessage {}

    /** Asks which standstills nodes obey. */
    record Standstills() implements MoveMessage {}

    /** One standstill, in answer to {@link Standstills}. */
    record Present(Standstill what) implements MoveMessage {}

    /** Returns the id of a standstill's note in the lock service. All nodes and versions compute the same id. */
    static String idOf(Kind kind, String name) {
        String unique =
                kind == Kind.NODE ? "node " + name : "key " + Key.parse(name).normal();
        return UUID.nameUUIDFromBytes(unique.getBytes(StandardCharsets.UTF_8)).toString();
    }

    static String idOf(Standstill standstill) {
        return idOf(standstill.kind(), standstill.name());
    }

    /** Throws if {@code kind} is a key and {@code name} is not a valid key. */
    static void checkName(Kind kind, String name) {
        if (kind != Kind.NODE) {
            Key.parse(name).normal();
        }
    }

    /** Packs the messages into as few texts as possible. */
    static List<String> write(List<MoveMessage> messages) {
        return MessageCodec.texts(messages.stream().map(MoveMessage::write).toList());
    }

    private static String write(MoveMessage message) {
        if (message instanceof Contenders contenders) {
            return MessageCodec.message("contenders", contenders.key.toString());
        }
        if (message instanceof Contends contends) {
            return MessageCodec.message(
                    "contends", contends.id, contends.key.toString(), word(contends.share), contends.node);
        }
        if (message instanceof Begin begin) {
            return MessageCodec.message("standstill", words(begin.what));
        }
        if (message instanceof End end) {
            return MessageCodec.message(
                    "go", word(end.kind), end.name, Long.toString(end.at.toEpochMilli()), end.asker);
        }
        if (message instanceof Obeys obeys) {
            return MessageCodec.message("obeys", obeys.id, obeys.about, obeys.busy ? "busy" : "idle", obeys.node);
        }
        if (message instanceof Standstills) {
            return MessageCodec.message("standstills");
        }
        if (message instanceof Present present) {
            return MessageCodec.message("stands", words(present.what));
        }
        Leave leave = (Leave) message;
        return MessageCodec.message(
                "leave",
                leave.id,
                leave.key.toString(),
                Long.toString(TimeUnit.NANOSECONDS.toMillis(leave.nanos)),
                leave.asker);
    }

    private static String[] words(Standstill what) {
        return new String[] {
            word(what.kind()),
            what.name(),
            Long.toString(what.since().toEpochMilli()),
            what.lasting() ? "lasting" : "passing",
            what.asker()
        };
    }

    /** The names of the enum constants are part of the message format, so they must not change. */
    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Reads the messages of a text. Ignores other kinds, including those of later versions. */
    static List<MoveMessage> parse(String text) {
        return MessageCodec.read(text, MoveMessage::parse);
    }

    private static @Nullable MoveMessage parse(String[] words) {
        return switch (words[0]) {
            case "contenders" -> new Contenders(Key.parse(words[1]));
            case "contends" -> new Contends(words[1], Key.parse(words[2]), Share.valueOf(constant(words[3])), words[4]);
            case "leave" ->
                new Leave(
                        words[1],
                        Key.parse(words[2]),
                        TimeUnit.MILLISECONDS.toNanos(Long.parseLong(words[3])),
                        words[4]);
            case "standstill" -> new Begin(standstill(words));
            case "go" -> new End(Kind.valueOf(constant(words[1])), words[2], instant(words[3]), words[4]);
            case "obeys" -> new Obeys(words[1], words[2], words[3].equals("busy"), words[4]);
            case "standstills" -> new Standstills();
            case "stands" -> new Present(standstill(words));
            default -> null;
        };
    }

    private static Standstill standstill(String[] words) {
        Kind kind = Kind.valueOf(constant(words[1]));
        return new Standstill(kind, words[2], words[5], instant(words[3]), words[4].equals("lasting"));
    }

    private static String constant(String word) {
        return word.toUpperCase(Locale.ROOT);
    }

    private static Instant instant(String millis) {
        return Instant.ofEpochMilli(Long.parseLong(millis));
    }
}
