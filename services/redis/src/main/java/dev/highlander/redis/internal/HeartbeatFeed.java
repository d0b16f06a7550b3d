package dev.highlander.redis.internal;

import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets one view follow the heartbeats of other nodes without a request. Otherwise the load would grow with the square of their number.
 *
 * <p>Each write publishes a hint. That of a plain heartbeat has all that has changed, and any other makes the view read. A hint can only
 * show that another node still lives, so a false one delays a takeover at worst.
 */
final class HeartbeatFeed {
    private static final String LIFE = "highlander-run-";
    private static final String SEAL = "seal";
    private static final Pattern HEARTBEAT =
            Pattern.compile("(?<name>\\S+) (?<before>\\w+) (?<version>\\w+) (?<written>\\d{1,18}) (?<seal>\\w+)");

    private final Set<String> ownLives;
    private final Map<String, Item> lives = new HashMap<>();

    /** The heartbeats of {@code ownLives} must be read, because their hints arrive before a majority has acknowledged them. */
    HeartbeatFeed(Set<String> ownLives) {
        this.ownLives = ownLives;
    }

    static boolean isLife(String name) {
        return name.startsWith(LIFE);
    }

    /** Whether a write changes only the time and the seal of a life. */
    static boolean isPlainHeartbeat(Item old, Content next) {
        return isLife(old.name()) && next.equals(renewed(old.content(), next.written(), next.fact(SEAL)));
    }

    private static Content renewed(Content old, long written, String seal) {
        Map<String, String> facts = new HashMap<>(old.facts());
        facts.put(SEAL, seal);
        return new Content(old.holder(), old.since(), written, old.seconds(), facts);
    }

    /** Notes what the view has read. */
    void read(List<Item> items, List<String> deleted) {
        deleted.forEach(lives::remove);
        items.stream().filter(item -> isLife(item.name())).forEach(item -> lives.put(item.name(), item));
    }

    /** Returns the life as it is after this hint. Empty if the view has to read. */
    Optional<Item> apply(String hint) {
        Matcher beat = HEARTBEAT.matcher(hint);
        Item life = beat.matches() ? lives.get(beat.group("name")) : null;
        if (life == null || ownLives.contains(life.name())) {
            return Optional.empty();
        }
        if (life.version().equals(beat.group("before"))) {
            Content content = renewed(life.content(), Long.parseLong(beat.group("written")), beat.group(SEAL));
            life = new Item(life.name(), life.birth(), beat.group("version"), content);
            lives.put(life.name(), life);
        }
        // A read may have overtaken the hint.
        return Optional.of(life).filter(known -> known.version().equals(beat.group("version")));
    }
}
