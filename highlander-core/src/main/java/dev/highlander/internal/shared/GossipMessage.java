package dev.highlander.internal.shared;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages of {@link Gossip}, in the format of {@link MessageCodec}. */
public sealed interface GossipMessage {
    /** Why a node sends its digest. The names are part of the format. */
    enum Purpose {
        /** The node has connected, and waits for an answer. */
        JOINS,
        /** Only nodes with other records need to react. */
        COMPARES,
        /** The answer to one of the others, after the sender's records if they differ. */
        ANSWERS
    }

    /** A hash of the names and stamps of all records that {@code sender} has. */
    record Digest(String sender, Purpose purpose, String hash) implements GossipMessage {}

    /** One record. Its text is a single word here, so that no node takes the content for a request. */
    record Copy(SharedRecord record) implements GossipMessage {}

    static String write(GossipMessage message) {
        return switch (message) {
            case Digest digest ->
                MessageCodec.message("digest", digest.sender, MessageCodec.word(digest.purpose), digest.hash);
            case Copy copy -> MessageCodec.message("copy", copy.record.name(), copy.record.text());
        };
    }

    /** Reads the messages of a text. Ignores unknown and invalid ones. */
    static List<GossipMessage> parse(String text) {
        return MessageCodec.read(text, GossipMessage::parse);
    }

    private static @Nullable GossipMessage parse(String[] words) {
        return switch (words[0]) {
            case "digest" -> new Digest(words[1], MessageCodec.constant(Purpose.class, words[2]), words[3]);
            case "copy" -> new Copy(SharedRecord.of(words[1], words[2]));
            default -> null;
        };
    }
}
