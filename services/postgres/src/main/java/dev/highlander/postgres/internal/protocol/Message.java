package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.AnnouncementFormat;
import org.jspecify.annotations.Nullable;

/**
 * A message between nodes of a namespace. As the payload of a notification, it is a list of words with blanks between
 * them.
 */
public sealed interface Message {
    /** A marker that a session sends to itself. When it arrives, the session has received all earlier messages. */
    record Barrier(long number) implements Message {}

    /**
     * The child of this term runs or is about to start. {@code by} names the process that runs it, if that process has a
     * lifeline. With {@code beats}, the term promises that its session announces each check, until it sends {@code quiet}.
     */
    record Run(
            LockId lock,
            long token,
            long leaseMillis,
            @Nullable Announcement by,
            boolean beats) implements Message {
        /** The word of a term that announces. A reader may ignore it. */
        static final String BEATS = "beats";
        /** The word before the node, if the first process is its guard. */
        static final String GUARDS = "guards";

        public Run(LockId lock, long token, long leaseMillis) {
            this(lock, token, leaseMillis, null, false);
        }
    }

    /** The sender has checked its locks. */
    record Beat() implements Message {}

    /** The sender no longer announces its checks. */
    record Quiet() implements Message {}

    /** Asks all nodes that run children to send {@code run} again. */
    record Ask() implements Message {}

    /** The child of this term is down, with everything that it has started. */
    record Clean(LockId lock, long token) implements Message {}

    /** The lock was given back. */
    record Free(LockId lock) implements Message {}

    /** The sender still runs the lock's child, and asks for the lock that it lost with its session. */
    record Back(LockId lock) implements Message {}

    /** Asks which nodes hold keys, and which wait for them. */
    record Who(long nonce) implements Message {}

    /** A text of {@link dev.highlander.lock.Messages}, which this protocol only carries. */
    record Say(String text) implements Message {}

    /** Returns null for any other payload, such as a message of a later version. */
    static @Nullable Message parse(String payload) {
        String[] words = payload.split(" ", -1);
        try {
            return switch (words[0]) {
                case "mark" -> words.length < 2 ? null : new Barrier(Long.parseLong(words[1]));
                case "who" -> words.length < 2 ? null : new Who(Long.parseLong(words[1]));
                case "run" ->
                    words.length < 4
                            ? null
                            : about(
                                    words[1],
                                    lock -> new Run(
                                            lock,
                                            Long.parseLong(words[2]),
                                            Long.parseLong(words[3]),
                                            processes(words),
                                            promisesBeats(words)));
                case "clean" ->
                    words.length < 3 ? null : about(words[1], lock -> new Clean(lock, Long.parseLong(words[2])));
                case "beat" -> new Beat();
                case "quiet" -> new Quiet();
                case "ask" -> new Ask();
                case "say" -> words.length < 2 ? null : new Say(payload.substring("say ".length()));
                case "free" -> words.length < 2 ? null : about(words[1], Free::new);
                case "back" -> words.length < 2 ? null : about(words[1], Back::new);
                default -> null;
            };
        } catch (NumberFormatException _) {
            return null;
        }
    }

    /** Reads what {@link Request.AnnounceTerms#words} writes. */
    private static @Nullable Announcement processes(String[] words) {
        int at = promisesBeats(words) ? 7 : 6;
        if (words.length > at + 2 && words[at].equals(Run.GUARDS)) {
            return AnnouncementFormat.parseAsOne(words[4] + " " + words[5] + "," + words[at + 1] + " " + words[at + 2]);
        }
        return words.length < 6 ? null : AnnouncementFormat.parse(words[4], words[5]);
    }

    /** The word follows the lease, or the two words of a process. */
    private static boolean promisesBeats(String[] words) {
        return (words.length > 4 && words[4].equals(Run.BEATS)) || (words.length > 6 && words[6].equals(Run.BEATS));
    }

    private static @Nullable Message about(String wire, java.util.function.Function<LockId, Message> make) {
        LockId lock = LockId.parse(wire);
        return lock == null ? null : make.apply(lock);
    }
}
