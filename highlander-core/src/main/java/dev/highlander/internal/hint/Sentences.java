package dev.highlander.internal.hint;

import dev.highlander.spi.SpellingSuggestion;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The phrases that receipts and the status have in common. */
final class Sentences {
    private static final int MOST_NAMED = 10;

    private Sentences() {}

    static String list(Collection<String> names) {
        List<String> all = names.stream().distinct().sorted().toList();
        return all.size() <= MOST_NAMED
                ? String.join(", ", all)
                : String.join(", ", all.subList(0, MOST_NAMED)) + " and " + (all.size() - MOST_NAMED) + " others";
    }

    /** Returns a question that begins with a blank, or nothing if no known name is like {@code name}. */
    static String similar(String name, Collection<String> known) {
        List<String> near = known.stream()
                .filter(each -> SpellingSuggestion.of(name, List.of(each)).isPresent()
                        || each.equalsIgnoreCase(name)
                        || each.startsWith(name)
                        || name.startsWith(each))
                .toList();
        return near.isEmpty() ? "" : " Did you mean " + list(near).replaceFirst(", (?!.*(, | and ))", " or ") + "?";
    }

    static Optional<String> silence(List<String> nodes) {
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        list(nodes) + " did not answer."
                                + " Such a node is frozen, cut off or very busy, has no singleton, or runs an earlier version.");
    }
}
