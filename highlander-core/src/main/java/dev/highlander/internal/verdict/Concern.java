package dev.highlander.internal.verdict;

import dev.highlander.internal.request.Sentences;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Something that a person should know. The components are the fields of the JSON output.
 *
 * @param what names neither keys nor times, so that keys with the same finding share one concern
 * @param unknown whether this is a part that could not be read. Its level is a warning, because scripts for 0.3.0 know no other
 */
public record Concern(Level level, String what, String remedy, List<String> keys, boolean unknown) {
    /** Stands for the key in a remedy, until {@link #about} knows which keys share the concern. */
    private static final String KEY = "\0";

    /** The most urgent comes first. */
    public enum Level {
        PROBLEM,
        WARNING,
        NOTE;

        Concern of(String what, String remedy) {
            return new Concern(this, what, remedy, List.of(), false);
        }
    }

    static Concern unread(String what, String remedy) {
        return new Concern(Level.WARNING, what, remedy, List.of(), true);
    }

    static Concern incomplete(String why) {
        return unread("This status is incomplete.", why);
    }

    /** Shows a command for the key of a concern. {@code options} is empty, or begins with a blank. */
    static String command(String verb, String options) {
        return Sentences.command(verb + " " + KEY + options);
    }

    public Concern about(List<String> others) {
        String named = others.isEmpty() || !remedy.contains(KEY)
                ? remedy
                : remedy.replace(KEY, Sentences.word(others.get(0)))
                        + (others.size() > 1 ? " Do the same for the other keys." : "");
        return new Concern(level, what, named, others, unknown);
    }

    public static Optional<Level> worst(List<Concern> all) {
        return all.stream().map(Concern::level).min(Comparator.naturalOrder());
    }
}
