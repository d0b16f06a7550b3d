package dev.highlander.internal.settings;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests the intended name for a misspelt one. */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a type can be hidden
public final class SpellingSuggestion {
    private SpellingSuggestion() {}

    /**
     * The candidate with the smallest edit distance. Empty if that distance is more than 1 and more than a third of the name's
     * length.
     */
    public static Optional<String> of(String name, Collection<String> candidates) {
        return candidates.stream()
                .sorted()
                .min(Comparator.comparingInt(candidate -> distance(name, candidate)))
                .filter(candidate -> distance(name, candidate) <= Math.max(1, name.length() / 3));
    }

    /** How many letters must be inserted, removed, replaced or swapped with the next one. */
    public static int distance(String from, String to) {
        int[][] min = new int[from.length() + 1][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            for (int j = 0; j <= to.length(); j++) {
                min[i][j] = i == 0 || j == 0 ? i + j : min(min, from, i, to, j);
            }
        }
        return min[from.length()][to.length()];
    }

    private static int min(int[][] known, String from, int i, String to, int j) {
        char last = from.charAt(i - 1);
        int replaced = known[i - 1][j - 1] + (last == to.charAt(j - 1) ? 0 : 1);
        int min = Math.min(replaced, Math.min(known[i - 1][j], known[i][j - 1]) + 1);
        boolean swapped = i > 1 && j > 1 && last == to.charAt(j - 2) && from.charAt(i - 2) == to.charAt(j - 1);
        return swapped ? Math.min(min, known[i - 2][j - 2] + 1) : min;
    }
}
