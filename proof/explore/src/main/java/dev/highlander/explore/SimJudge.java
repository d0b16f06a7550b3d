package dev.highlander.explore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sees all nodes at once: finds two running copies of a key, and tokens that do not rise. */
public final class SimJudge {
    private final Map<String, Map<Object, String>> running = new HashMap<>();
    private final Map<String, Long> highestToken = new HashMap<>();
    private final Map<String, Long> lastStop = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final List<String> idle = new ArrayList<>();
    private final List<String> wrongPrevious = new ArrayList<>();
    private int starts;
    private int named;

    /** Nothing runs yet. */
    public SimJudge() {}

    /** A child does something from now on: it has started, or its process has resumed. */
    public void runs(Object child, String key, String node) {
        Map<Object, String> copies = running.computeIfAbsent(key, _ -> new HashMap<>());
        copies.put(child, node);
        if (copies.size() > 1) {
            violated("two copies of " + key + " run, on " + copies.values());
        }
    }

    /** A child does nothing from now on: it has ended, or its process is frozen. */
    public void stops(Object child, String key, long now) {
        lastStop.put(key, now);
        running.getOrDefault(key, new HashMap<>()).remove(child);
    }

    /** A term begins. */
    public void begins(String key, long token) {
        starts++;
        Long before = highestToken.put(key, token);
        if (before != null && before >= token) {
            violated("the token of " + key + " fell from " + before + " to " + token);
        }
    }

    /** A grant names the term before it. A late grant may find that a later term has begun. */
    public void follows(String key, long token, long previous) {
        long highest = highestToken.getOrDefault(key, 0L);
        if (previous < highest && highest < token) {
            wrongPrevious.add("the term " + highest + " of " + key + " came between " + previous + " and " + token);
        }
        named++;
    }

    /** The lock service shows a term in such a way that the next holder may name it as the previous one. */
    public void showsAsLatest(String key, long token) {
        long highest = highestToken.getOrDefault(key, 0L);
        if (token < highest) {
            wrongPrevious.add(
                    "the term " + token + " of " + key + " is shown as the latest, but " + highest + " came after it");
        }
    }

    /** Kept apart from the violations, so that each mutant still has to cause two copies or a falling token. */
    public List<String> wrongPrevious() {
        return wrongPrevious;
    }

    /** How many grants named the term before. */
    public int named() {
        return named;
    }

    /** Once all faults are over, somebody has to run each key. */
    public void expectRunSince(String key, long time) {
        if (running.getOrDefault(key, Map.of()).isEmpty() && lastStop.getOrDefault(key, 0L) < time) {
            idle.add(key);
        }
    }

    /** Notes a broken promise. */
    public void violated(String how) {
        violations.add(how);
    }

    /** The first promise that was broken. */
    public Optional<String> violation() {
        return violations.isEmpty() ? Optional.empty() : Optional.of(violations.get(0));
    }

    /** Keys that nobody runs although all faults are over. */
    public List<String> idle() {
        return idle;
    }

    /** How many terms began. */
    public int starts() {
        return starts;
    }
}
