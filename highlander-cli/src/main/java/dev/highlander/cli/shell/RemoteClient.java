package dev.highlander.cli.shell;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A program that only asks a server to do the work. A stop and the guard reach only the client, so the work can go on. */
public record RemoteClient(String program) {
    private static final int MAX_NAMED_JOBS = 5;

    /** Options of ssh in one word: the letters without a value, and then perhaps one letter with its value. */
    private static final Pattern SSH_OPTIONS = Pattern.compile("(?s)-([^BbcDEeFIiJLlmOoPpQRSWw]*)(.?)(.*)");

    /** Returns the clients that a command calls, each once. */
    public static List<RemoteClient> calledBy(List<String> words) {
        return ProgramCall.in(words).stream()
                .filter(RemoteClient::leavesWorkBehind)
                .map(call -> new RemoteClient(call.program()))
                .distinct()
                .toList();
    }

    /** Returns one warning for each client that any of the jobs calls. */
    public static List<String> warnings(Map<String, List<String>> commandsByJob) {
        Map<RemoteClient, List<String>> callers = new LinkedHashMap<>();
        for (var job : commandsByJob.entrySet()) {
            for (RemoteClient client : calledBy(job.getValue())) {
                callers.computeIfAbsent(client, _ -> new ArrayList<>()).add(job.getKey());
            }
        }
        return callers.entrySet().stream()
                .map(each -> each.getKey().warning(named(each.getValue())))
                .toList();
    }

    private static String named(List<String> jobs) {
        int shown = Math.min(jobs.size(), MAX_NAMED_JOBS);
        return (jobs.size() == 1 ? "the job " : "the jobs ")
                + String.join(", ", jobs.subList(0, shown))
                + (shown < jobs.size() ? " and " + (jobs.size() - shown) + " more" : "");
    }

    /** {@code caller} is a phrase such as "the job backup". */
    public String warning(String caller) {
        return program + " in " + caller
                + " is only a client, so its remote work can go on after a stop, beside the next copy. "
                + (program.equals("ssh")
                        ? "Run highlander on that server, or use ssh -tt unless you pipe data through it."
                        : "Run highlander inside the container.");
    }

    private static boolean leavesWorkBehind(ProgramCall call) {
        return switch (call.program()) {
            case "ssh" -> runsWithoutTerminal(call.arguments());
            case "docker", "docker-compose", "podman", "kubectl" -> isExecOrRun(call.arguments());
            default -> false;
        };
    }

    /** With a terminal, the server sends SIGHUP when the client ends. A single {@code -t} has no effect without a local terminal. */
    private static boolean runsWithoutTerminal(List<String> arguments) {
        StringBuilder letters = new StringBuilder();
        int operands = 0; // options may follow the host, but not the command
        for (Iterator<String> words = arguments.iterator(); words.hasNext() && operands < 2; ) {
            Matcher options = SSH_OPTIONS.matcher(words.next());
            if (options.matches()) {
                boolean valueFollows =
                        !options.group(2).isEmpty() && options.group(3).isEmpty() && words.hasNext();
                String value = valueFollows ? words.next() : options.group(3);
                letters.append(options.group(1))
                        .append(value.matches("(?i)RequestTTY[ =]+force") ? "tt" : options.group(2));
            } else {
                operands++;
            }
        }
        boolean runsCommand = operands > 0 && letters.chars().noneMatch(letter -> "GNOVW".indexOf(letter) >= 0);
        long requests = letters.chars()
                .skip(letters.lastIndexOf("T") + 1L)
                .filter(letter -> letter == 't')
                .count();
        return runsCommand && requests < 2;
    }

    private static boolean isExecOrRun(List<String> arguments) {
        boolean mayBeValue = false;
        for (String word : arguments) {
            if (word.matches("exec|run")) {
                return true;
            }
            if (!mayBeValue && !word.matches("-.*|compose|container")) {
                return false; // another subcommand
            }
            mayBeValue = word.matches("-[^=]*");
        }
        return false;
    }
}
