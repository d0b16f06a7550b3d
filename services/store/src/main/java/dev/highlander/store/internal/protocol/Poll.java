package dev.highlander.store.internal.protocol;

import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides what a polling view reads next. It shows lives only together with keys that were read after them. */
public final class Poll {
    private static final int KEYS_PER_IDLE_POLL = 100;
    /** A release often follows a text or another release, so after either, this many polls read all keys. */
    private static final int POLLS_UNTIL_IDLE = 10;
    /** A stream of texts must not hold back the view, because only a view extends trust. */
    private static final int MAX_READS_OF_KEYS = 3;

    /** The first step is {@link #READ_LIVES}. */
    public enum Next {
        READ_LIVES,
        READ_KEYS,
        PAUSE
    }

    private final Store.Viewer viewer;
    private Map<String, Item> shown = Map.of();
    private List<Item> lives = List.of();
    private Map<String, Item> keys = Map.of();
    private boolean hasListed;
    private int readsOfKeys;
    private int pollsUntilKeys;
    private int pollsUntilIdle;

    public Poll(Store.Viewer viewer) {
        this.viewer = viewer;
    }

    /** Whether the last polls have found no text, no release, and no life that began or ended. The next pause may then be longer. */
    public boolean isIdle() {
        return pollsUntilIdle == 0;
    }

    /** The pause has ended. {@code hasWritten} says whether a write of this node has ended since the previous pause. */
    public Next resume(boolean hasWritten) {
        pollsUntilKeys = hasWritten || pollsUntilIdle > 0 ? 0 : pollsUntilKeys - 1;
        pollsUntilIdle = Math.max(0, pollsUntilIdle - 1);
        return Next.READ_LIVES;
    }

    public Next lives(List<Item> read) {
        if (!news(read).equals(news(lives))) {
            pollsUntilIdle = POLLS_UNTIL_IDLE;
        } else if (readsOfKeys > 0) {
            return show(); // with the earlier heartbeats, because these may be newer than the keys
        } else if (pollsUntilKeys > 0) {
            return Next.PAUSE;
        }
        lives = read;
        return Next.READ_KEYS;
    }

    /** A text may say who is to take a free key. It may have been written after the lives were read, so they are read once more. */
    public Next keys(List<Item> read) {
        boolean isAnyFreed = hasListed
                && read.stream().anyMatch(key -> key.content().holder().isEmpty() && !key.equals(keys.get(key.name())));
        keys = byName(read);
        pollsUntilIdle = isAnyFreed ? POLLS_UNTIL_IDLE : pollsUntilIdle;
        return isAnyFreed && ++readsOfKeys < MAX_READS_OF_KEYS ? Next.READ_LIVES : show();
    }

    private Next show() {
        Map<String, Item> view = byName(lives);
        view.putAll(keys);
        List<Item> changed = view.values().stream()
                .filter(item -> !item.equals(shown.get(item.name())))
                .toList();
        List<String> deleted =
                shown.keySet().stream().filter(name -> !view.containsKey(name)).toList();
        if (!hasListed) {
            viewer.all(changed);
        } else if (!changed.isEmpty() || !deleted.isEmpty()) {
            viewer.changed(changed, deleted);
        }
        shown = view;
        hasListed = true;
        readsOfKeys = 0;
        pollsUntilKeys = keys.size() / KEYS_PER_IDLE_POLL;
        return Next.PAUSE;
    }

    /** The parts of lives that other nodes act on at once. A plain heartbeat changes none. */
    private static Set<List<String>> news(List<Item> lives) {
        return lives.stream()
                .map(life -> List.of(
                        life.name(),
                        life.content().fact(ParsedRecord.SAID),
                        life.content().fact(ParsedRecord.OVER)))
                .collect(Collectors.toSet());
    }

    /** A cursor may return a record twice. */
    private static Map<String, Item> byName(List<Item> items) {
        Map<String, Item> all = new LinkedHashMap<>();
        items.forEach(item -> all.put(item.name(), item));
        return all;
    }
}
