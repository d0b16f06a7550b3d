package dev.highlander.internal.shared;

import dev.highlander.lock.Condition.Problem;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides which problems of a lock service are logged: each cause once, while problems with its code go on. One code can have several
 * causes, as when a server first refuses connections and then their certificate.
 */
public final class LoggedCauses {
    /** A word with a digit may differ in each attempt, such as a port, a duration or the name of an entry. */
    private static final Pattern VARYING = Pattern.compile("(?<!\\S)[^\\s\\d]*+\\d\\S*");

    /** Limits the lines with one code and remedy, in case a description varies in another way. */
    private static final int MAX_CAUSES = 5;

    private record Kind(String code, String remedy) {}

    private final Map<Kind, Set<String>> logged = new HashMap<>();

    /**
     * Whether to log the problem, which then counts as logged.
     *
     * @param codeGoesOn whether a problem with the same code was already present
     */
    public synchronized boolean isNew(Problem problem, boolean codeGoesOn) {
        if (!codeGoesOn) {
            logged.keySet().removeIf(kind -> kind.code.equals(problem.code()));
        }
        Set<String> causes =
                logged.computeIfAbsent(new Kind(problem.code(), pattern(problem.remedy())), _ -> new HashSet<>());
        return causes.size() < MAX_CAUSES && causes.add(pattern(problem.what()));
    }

    private static String pattern(String text) {
        return VARYING.matcher(text).replaceAll("#");
    }
}
