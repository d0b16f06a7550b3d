package dev.highlander.internal.clash;

import dev.highlander.internal.crypto.Sha256;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Key;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds out whether a key's holder is another application. It is only if both its name and the class of its work differ, because either
 * alone changes in a rename.
 *
 * <p>A node asks {@code whose-keys}, and each holder answers {@code key-of KEY APPLICATION CLASS}, with a hash for the class. This class
 * is immutable, and has no threads, no I/O and no clock.
 */
public final class KeyOwners {
    public static final String QUESTION = "whose-keys";

    private static final String ANSWER = "key-of";
    private static final int HASH_DIGITS = 16;

    private final String application;
    private final Map<Key, String> classHashes = new HashMap<>();

    /** {@code otherApplication} is the name of the key's holder, if that is another application. */
    public record Answer(Key key, Optional<String> otherApplication) {}

    /** {@code classes} names the class behind each key of this node. Numeric keys don't count, because they exist to be shared. */
    public KeyOwners(String application, Map<Key, String> classes) {
        this.application = MessageCodec.fitted(application);
        classes.forEach((key, type) -> {
            if (key.normal() instanceof Key.Named) {
                classHashes.put(key.normal(), Sha256.of(type).substring(0, HASH_DIGITS));
            }
        });
    }

    /** Returns the normal forms of those of {@code keys} whose owner can be compared. */
    public Set<Key> comparable(List<Key> keys) {
        return keys.stream().map(Key::normal).filter(classHashes::containsKey).collect(Collectors.toSet());
    }

    /** Returns the texts with which a node that holds {@code held} answers the {@link #QUESTION}. */
    public List<String> answers(List<Key> held) {
        return MessageCodec.texts(classHashes.entrySet().stream()
                .filter(each -> held.stream().map(Key::normal).anyMatch(each.getKey()::equals))
                .map(each -> MessageCodec.message(ANSWER, each.getKey(), application, each.getValue()))
                .toList());
    }

    /** Returns the answers in {@code text} that are about keys of this node. */
    public List<Answer> read(String text) {
        if (!text.startsWith(ANSWER)) {
            return List.of();
        }
        return MessageCodec.read(text, ANSWER, words -> judge(Key.parse(words[1]), words[2], words[3])).stream()
                .filter(answer -> classHashes.containsKey(answer.key))
                .toList();
    }

    private Answer judge(Key key, String holder, String classHash) {
        boolean isOther = !holder.equals(application) && !classHash.equals(classHashes.get(key));
        return new Answer(key, isOther ? Optional.of(MessageCodec.fitted(holder)) : Optional.empty());
    }
}
