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
    record Mark(long number) implements Message {}

    /**
     * The child of this term runs or is about to start. {@code by} names the process that runs it, if that process has a
     * lifeline.
     */
    record Run(
            LockId lock,
            long token,
            long leaseMillis,
            @Nullable Announcement by) implements Message {
        public Run(LockId lock, long token, long leaseMillis) {
            this(lock, token, leaseMillis, null);
        }
    }

    /** Asks all nodes that run children to send {@code run} again. */
    record Ask() implements Message {}

    /** The child of this term is down, with everything that it has started. */
    record Clean(LockId lock, long token) implements Message {}

    /** The lock was given back. */
    record Free(LockId lock) implements Message {}

    /** Asks which nodes hold keys, and which wait for them. */
    record Who(long nonce) implements Message {}

    /** A text of {@link dev.highlander.lock.Messages}, which this protocol only carries. */
    record Say(String text) implements Message {}

    /** Returns null for any other payload, such as a message of a later version. */
    static @Nullable Message parse(String payload) {
        String[] words = payload.split(" ", -1);
        try {
            return switch (words[0]) {
                case "mark" -> words.length < 2 ? null : new Mark(Long.parseLong(words[1]));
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
                                            words.length < 6 ? null : AnnouncementFormat.parse(words[4], words[5])));
                case "clean" ->
                    words.length < 3 ? null : about(words[1], lock -> new Clean(lock, Long.parseLong(words[2])));
                case "ask" -> new Ask();
                case "say" -> words.length < 2 ? null : new Say(payload.substring("say ".length()));
                case "free" -> words.length < 2 ? null : about(words[1], Free::new);
                default -> null;
            };
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static @Nullable Message about(String wire, java.util.function.Function<LockId, Message> make) {
        LockId lock = LockId.parse(wire);
        return lock == null ? null : make.apply(lock);
    }
}
