package dev.highlander.internal.clash;

import dev.highlander.internal.crypto.Sha256;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether another stage of the same application, such as staging beside production, claims one of this node's keys. Two
 * instances count as different stages only if both their profiles and their databases differ, because either alone is common.
 *
 * <p>A node introduces each key with {@code stage KEY PROFILES DATABASE}, and a node of another stage answers with {@code stage-other} and
 * the same three words. Each word is a hash, and that of the key includes the application's name. This class has no threads, no I/O and no
 * clock.
 */
public final class Stages {
    private static final String INTRODUCTION = "stage";
    private static final String ANSWER = INTRODUCTION + "-other";
    private static final int HASH_DIGITS = 16;

    private final String application;
    private final String profiles;
    private final String database;
    private final Map<String, Key> keysByHash = new HashMap<>();
    private Set<Key> introduced = Set.of();
    private @Nullable Key contested;

    /** If {@code application} is null, this JVM gives the name. {@code database} must have no credentials, because a hash can be guessed. */
    public Stages(@Nullable String application, Collection<String> profiles, String database) {
        this.application = Objects.toString(application == null ? ApplicationName.ofThisJvm() : application);
        this.profiles = hash(profiles.stream().sorted().toList().toString());
        this.database = hash(database);
    }

    private static String hash(String text) {
        return Sha256.of(text).substring(0, HASH_DIGITS);
    }

    /** Returns the texts that introduce the new ones among {@code keys}. Numeric keys don't count, because they exist to be shared. */
    public List<String> claims(Set<Key> keys) {
        keysByHash.values().retainAll(keys);
        List<String> messages = new ArrayList<>();
        for (Key key : keys) {
            if (!introduced.contains(key) && key.normal() instanceof Key.Named) {
                String hash = hash(application + '\0' + key.normal());
                keysByHash.put(hash, key);
                messages.add(MessageCodec.message(INTRODUCTION, hash, profiles, database));
            }
        }
        introduced = keys;
        return MessageCodec.texts(messages);
    }

    /** Makes {@link #claims} introduce all keys again, because this node may have missed the introductions of others. */
    public void disconnected() {
        introduced = Set.of();
    }

    /** Returns the answers to {@code text}. */
    public List<String> heard(String text) {
        return text.startsWith(INTRODUCTION) ? MessageCodec.texts(MessageCodec.read(text, this::answer)) : List.of();
    }

    private @Nullable String answer(String[] words) {
        Key key = keysByHash.get(words[1]);
        boolean isIntroduction = words[0].equals(INTRODUCTION);
        if (key == null
                || !(isIntroduction || words[0].equals(ANSWER))
                || words[2].equals(profiles)
                || words[3].equals(database)) {
            return null;
        }
        contested = key;
        return isIntroduction ? MessageCodec.message(ANSWER, words[1], profiles, database) : null;
    }

    /** A key that another stage has claimed at any time. */
    public Optional<Key> contestedKey() {
        return Optional.ofNullable(contested);
    }
}
