package dev.highlander.cli.jobfile;

import dev.highlander.cli.shell.ShellWord;
import dev.highlander.cli.shell.ShellWord.Kind;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites {@code test … && work}, which fails whenever it has nothing to do. Cron ignores that status, but an agent reports it. */
final class LeadingTest {
    /** Matches the system's test. A program of that name in another folder is the user's, and its failure is real. */
    private static final String TEST = "((/usr)?/bin/)?(test|\\[)";

    private static final Pattern ANY_FORM =
            Pattern.compile("(?s)(?!if\\s)(.*[\\s;&|(])?(" + TEST + "|\\[\\[)\\s.*&&.*");

    /** Matches a {@link #shape} with tests and then commands, joined only by {@code &&} and pipes. */
    private static final Pattern PLAIN =
            Pattern.compile("((?:T(?:[wT]|[<>][&|]?)*+&&)++)(w(?:[wT]|[<>][&|]?|&&|\\|(?![|&]))*+)#?");

    private LeadingTest() {}

    /** Whether the status of a test may become that of {@code script}. */
    static boolean isSuspected(String script) {
        return ANY_FORM.matcher(script).matches();
    }

    /** Returns the script with an {@code if}, unless that changes what it does. In {@code test && a || b}, a false test runs b. */
    static Optional<String> rewritten(String script) {
        List<ShellWord> words = ShellWord.split(script);
        Matcher plain = PLAIN.matcher(shape(script, words));
        if (!plain.matches()) {
            return Optional.empty();
        }
        int end = words.get(plain.end(2) - 1).end();
        String test = script.substring(0, words.get(plain.end(1) - 2).start()).strip();
        String work = script.substring(words.get(plain.start(2)).start(), end);
        return isWhole(test) && isWhole(work)
                ? Optional.of("if " + test + "; then " + work + "; fi" + script.substring(end))
                : Optional.empty();
    }

    /** Returns one character for each word: T for a test, an operator for itself, and w for other words and all that is in brackets. */
    private static String shape(String script, List<ShellWord> words) {
        StringBuilder shape = new StringBuilder();
        int depth = 0;
        boolean beginsCommand = true;
        for (ShellWord word : words) {
            String typed = script.substring(word.start(), word.end());
            if (typed.equals("(") || (beginsCommand && typed.equals("{"))) {
                depth++;
            }
            if (!word.isWord() && word.kind() != Kind.OPERATOR) {
                // In $(a)#b, the # belongs to the word.
                boolean isComment = typed.startsWith("#") && !script.startsWith(")", word.start() - 1);
                shape.append(depth == 0 && isComment ? '#' : '?');
            } else if (depth > 0) {
                shape.append('w');
            } else if (word.isWord()) {
                shape.append(word.text().matches(TEST) ? 'T' : 'w');
            } else {
                shape.append(typed);
            }
            if (typed.equals(")") || (beginsCommand && typed.equals("}"))) {
                depth--;
            }
            beginsCommand = word.kind() == Kind.OPERATOR;
        }
        return depth == 0 ? shape.toString() : "";
    }

    /** {@link ShellWord} does not follow substitutions, so it may have found the end of {@code part} inside one. */
    private static boolean isWhole(String part) {
        return count(part, '(') == count(part, ')')
                && count(part, '{') == count(part, '}')
                && count(part, '`') % 2 == 0
                && !part.endsWith("\\");
    }

    private static long count(String text, char sign) {
        return text.chars().filter(next -> next == sign).count();
    }
}
