package dev.highlander.internal.request;

import dev.highlander.internal.request.MoveMessage.Contends;
import dev.highlander.internal.request.StandstillMessage.Here;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.settings.SpellingSuggestion;
import dev.highlander.lock.Key;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The phrases that receipts and the status have in common. */
public final class Sentences {
    public static final String CUT_OFF =
            "This program receives no messages from the lock service, so it can't hear the nodes. Check its connection to the lock service.";

    private static final int MAX_NAMED = 10;
    private static final int MAX_SIMILAR = 3;

    /** Follows the news that a node has not stopped in time. It names no key, because a job of a group has its own. */
    static final String HOW_TO_STOP =
            " \"highlander status\" names what still runs. If that is the run of a job, \"highlander stop\" with its key ends it.";

    private Sentences() {}

    static String reserved(Reservation run) {
        return run.node() + " does not answer, and may still run " + run.key()
                + ", because it has reserved that key. If you know that it is dead, use " + unreserve(run.key()) + ".";
    }

    /** Shows a command in quotation marks. Pass each name in {@code words} through {@link #word}. */
    public static String command(String words) {
        return "\"highlander " + words + "\"";
    }

    /** Quotes the name of a key, job or node if a shell would change it. */
    public static String word(Object name) {
        String text = name.toString();
        return text.matches("[\\w@%+:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    public static String unreserve(Key key) {
        return command("unreserve " + word(key) + " --force");
    }

    /** Ends a sentence whose command names only the first of {@code names}. */
    public static String likewise(Collection<?> names) {
        return names.size() > 1 ? ". Do the same for the others." : ".";
    }

    public static String awaits(String node, String jobs) {
        return node + " waits for these runs to end: " + jobs + ".";
    }

    public static String list(Collection<String> names) {
        List<String> all = names.stream().distinct().sorted().toList();
        return all.size() <= MAX_NAMED
                ? String.join(", ", all)
                : String.join(", ", all.subList(0, MAX_NAMED)) + " and " + (all.size() - MAX_NAMED) + " more";
    }

    /** Returns a question that begins with a blank, or nothing if no known name is like {@code name}. */
    public static String similar(String name, Collection<String> known) {
        List<String> near = known.stream()
                .filter(each -> SpellingSuggestion.of(name, List.of(each)).isPresent()
                        || each.equalsIgnoreCase(name)
                        || each.startsWith(name)
                        || name.startsWith(each))
                .filter(each -> !each.isEmpty() && !withoutNumbers(each).equals(withoutNumbers(name)))
                .distinct()
                .sorted(Comparator.comparingInt((String each) -> SpellingSuggestion.distance(name, each))
                        .thenComparing(each -> each))
                .limit(MAX_SIMILAR)
                .toList();
        return near.isEmpty() ? "" : " Did you mean " + String.join(" or ", near) + "?";
    }

    /** Names that differ only in a number are other machines, not typos. */
    private static String withoutNumbers(String name) {
        return name.replaceAll("\\d+", "0");
    }

    /** Returns a sentence for each reason why some of these nodes can't read the store. */
    public static List<String> troubles(List<Here> answers) {
        return answers.stream()
                .map(Here::trouble)
                .filter(trouble -> !trouble.isEmpty())
                .distinct()
                .map(trouble ->
                        list(answers.stream()
                                        .filter(each -> each.trouble().equals(trouble))
                                        .map(Here::node)
                                        .toList()) + " can't read the stored requests. " + trouble)
                .toList();
    }

    /** Says, after a blank, why the first of these nodes does not take its key; or nothing. */
    static String hindrance(Stream<Contends> contenders) {
        return contenders
                .filter(each -> !each.hindrance().isEmpty())
                .findFirst()
                .map(each -> " " + each.node() + " does not take it. " + each.hindrance())
                .orElse("");
    }

    public static Optional<String> silence(List<String> nodes) {
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        list(nodes) + " did not answer."
                                + " It may be frozen, cut off or very busy. A node without a singleton does not answer either.");
    }

    /** Says, without a full stop, that no answer has shown a standby for {@code keys}. */
    static String noStandby(String keys, List<String> silent) {
        return silent.isEmpty()
                ? "No other node waits for " + keys
                : list(silent) + " did not answer in time, so it is unknown whether another node waits for " + keys;
    }
}
