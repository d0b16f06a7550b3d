package dev.highlander.cli.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A program that a command calls, with its arguments. The search sees through shells and the usual wrappers, such as {@code flock}, but
 * reads no script file and expands no variable.
 */
public record ProgramCall(String program, List<String> arguments) {
    private static final Pattern WRAPPER = Pattern.compile(
            "if|then|else|elif|while|until|do|[!{]|exec|time|nice|ionice|nohup|setsid|chronic|flock|sudo|timeout|env|xargs");
    private static final Pattern SHELL = Pattern.compile("(ba|da|a|k|z)?sh|su|runuser");
    private static final Pattern BEFORE_SCRIPT = Pattern.compile("-[a-z]*c[a-z]*");
    private static final Pattern OPTION_NUMBER_OR_ASSIGNMENT = Pattern.compile("(?s)([-\\d]|\\w+=).*");

    /** Returns the calls of a command that is given as a program and its arguments. */
    static List<ProgramCall> in(List<String> words) {
        String wrapper = "";
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            String before = i == 0 ? "" : words.get(i - 1);
            String name = word.substring(word.lastIndexOf('/') + 1);
            List<String> rest = words.subList(i + 1, words.size());
            if (isOperand(wrapper, before, word)) {
                wrapper = wrapper.equals("flock") ? "" : wrapper;
            } else if (before.equals("-c")) { // as in flock FILE -c SCRIPT
                return inScript(word);
            } else if (WRAPPER.matcher(name).matches()) {
                wrapper = name;
            } else if (!OPTION_NUMBER_OR_ASSIGNMENT.matcher(word).matches()) {
                return SHELL.matcher(name).matches()
                        ? inScript(scriptAmong(rest))
                        : List.of(new ProgramCall(name, rest));
            }
        }
        return List.of();
    }

    private static String scriptAmong(List<String> arguments) {
        return arguments.stream()
                .dropWhile(BEFORE_SCRIPT.asMatchPredicate().negate())
                .skip(1)
                .findFirst()
                .orElse("");
    }

    private static List<ProgramCall> inScript(String script) {
        List<ProgramCall> calls = new ArrayList<>();
        List<String> command = new ArrayList<>();
        boolean isRedirected = false;
        // Remove comment lines and line continuations first, because ShellWord.split would drop everything after the
        // first comment, and would take a continuation for a word.
        for (ShellWord word : ShellWord.split(script.replaceAll("(?m)^[ \t]*#.*|\\\\\n", ""))) {
            boolean redirects = !word.isWord() && word.text().matches(isRedirected ? "[<>&]" : "[<>]");
            if (word.isWord() && !isRedirected) {
                command.add(word.text());
            } else if (!word.isWord() && !redirects) {
                calls.addAll(in(command));
                command = new ArrayList<>();
            }
            isRedirected = redirects;
        }
        calls.addAll(in(command));
        return calls;
    }

    /**
     * Whether {@code word} belongs to the program {@code wrapper}, as the lock file of flock or the user of sudo does.
     * Don't change the answer, because the names of imported jobs depend on it.
     */
    public static boolean isOperand(String wrapper, String before, String word) {
        return wrapper.equals("flock")
                ? !word.matches("-.*|[\\d.]+")
                : (wrapper + " " + before).matches("sudo -[ug]|timeout -s|env -[uC]|ionice -c");
    }
}
