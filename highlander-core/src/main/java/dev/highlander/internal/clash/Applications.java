package dev.highlander.internal.clash;

import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds out whether another application claims the same keys. Only one of the two would run its singletons, and the other
 * would wait without any warning.
 *
 * <p>A node introduces itself with {@code application NAME}. Nodes of other applications answer with {@code application-keys NAME
 * HASH…}. A node that finds one of its keys there replies in the same way. This class has no threads, no I/O and no clock.
 */
final class Applications {
    static final String INTRODUCTION = "application";
    private static final String KEYS = INTRODUCTION + "-keys";
    private static final long SECOND_NANOS = 1_000_000_000L;
    /** A node that has met another application asks again this often, to see whether the application is still there. */
    private static final long AGAIN_NANOS = 60 * SECOND_NANOS;

    private static final long FORGOTTEN_NANOS = 3 * AGAIN_NANOS;
    private static final int MAX_NAME_LENGTH = 100;
    /** This many hashes fit into a text, beside the longest name. */
    private static final int KEYS_A_MESSAGE = 150;

    private final String own;
    private final String namespace;
    private final Map<String, Met> met = new HashMap<>();
    private final List<String> toSay = new ArrayList<>();
    /** The keys of this node, if another application asked for them. */
    private Set<String> toAnswer = Set.of();

    private long nextAnswer;
    private boolean hasNewKeys;
    private boolean isIntroduced;
    private long lastIntroduction;

    /** Another application that claims a key of ours. */
    private record Met(Key key, String application, long at) {}

    Applications(String own, Namespace namespace) {
        this.own = MessageCodec.fitted(own.replaceFirst("(?s)(.{" + MAX_NAME_LENGTH + "}).*", "$1"));
        this.namespace = namespace.name();
    }

    /** Schedules an introduction, because keys were claimed or the session is new. */
    void keysChanged() {
        hasNewKeys = true;
    }

    /** {@code claimed} are the keys of this node, by their hashes. */
    void heard(String text, Map<String, Key> claimed, long now) {
        for (List<String> words : MessageCodec.<List<String>>read(text, List::of)) {
            if (words.size() < 2 || words.get(1).equals(own)) {
                continue;
            }
            if (words.get(0).equals(INTRODUCTION)) {
                toAnswer = claimed.keySet();
            } else if (words.get(0).equals(KEYS)) {
                compare(MessageCodec.fitted(words.get(1)), words.subList(2, words.size()), claimed, now);
            }
        }
    }

    private void compare(String other, List<String> hashes, Map<String, Key> claimed, long now) {
        Set<String> news = new HashSet<>();
        for (String hash : hashes) {
            Key key = claimed.get(hash);
            if (key != null && met.put(hash, new Met(key, other, now)) == null) {
                news.add(hash);
            }
        }
        sayKeys(news); // The other application may not know yet.
    }

    private void sayKeys(Collection<String> hashes) {
        List<String> all = hashes.stream().sorted().toList();
        for (int i = 0; i < all.size(); i += KEYS_A_MESSAGE) {
            toSay.add(MessageCodec.message(KEYS, own) + " "
                    + String.join(" ", all.subList(i, Math.min(all.size(), i + KEYS_A_MESSAGE))));
        }
    }

    /**
     * Returns the messages to send now: at most one introduction and one answer a second. An application may open
     * thousands of singletons in a row, and after an outage all nodes introduce themselves at once.
     */
    List<String> take(long now) {
        if (!toAnswer.isEmpty() && now >= nextAnswer) {
            sayKeys(toAnswer);
            toAnswer = Set.of();
            nextAnswer = now + SECOND_NANOS;
        }
        long timeout = hasNewKeys ? SECOND_NANOS : AGAIN_NANOS;
        if ((hasNewKeys || !met.isEmpty()) && (!isIntroduced || now - lastIntroduction >= timeout)) {
            // With a long lease, questions are rare. An application that has answered the last one is still there.
            met.values().removeIf(other -> other.at < lastIntroduction && now - other.at >= FORGOTTEN_NANOS);
            hasNewKeys = false;
            isIntroduced = true;
            lastIntroduction = now;
            toSay.add(MessageCodec.message(INTRODUCTION, own));
        }
        List<String> taken = List.copyOf(toSay);
        toSay.clear();
        return taken;
    }

    /** The keys that another application claims too, as a problem of this node. */
    Optional<Problem> problem() {
        return met.values().stream()
                .min(Comparator.comparing(other -> other.key.toString()))
                .map(first -> sharedKey(first.key, met.size() - 1, first.application));
    }

    /** {@code more} is the number of other shared keys. */
    private Problem sharedKey(Key key, int more, String application) {
        return new Problem(
                "SHARED_KEY",
                "The application " + application + " claims the key " + key
                        + (more == 0 ? "" : " (and " + more + " more of this node's keys)") + " in the same namespace, "
                        + namespace + ", so only one of the two applications runs it.",
                "If both are the same application, or are meant to share the key, give them the same application name,"
                        + " such as by spring.application.name. Otherwise give each a namespace of its own, so that"
                        + " both run it.");
    }
}
