package dev.highlander.cli.jobfile;

import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Names the jobs of an import. A name depends neither on the order of the lines nor on the machine. */
final class ImportedNames {
    /** Commands that prepare or test, and say nothing of a job's purpose. */
    private static final Set<String> PREPARATIONS =
            Set.of("cd", "test", "[", "[[", "sleep", "source", ".", "export", "command", "umask", "set", "fi", "}");

    /** Words that stand before the program that matters. */
    private static final Pattern PREFIX =
            Pattern.compile("if|then|else|[!{]|exec|nice|nohup|chronic|(ba|da|z)?sh|java|node|bundle"
                    + "|(php|python|perl|ruby)[\\d.]*|[-\\d].*");

    private static final int LONGEST_NAME = 40;

    /** Parts of paths that say nothing of a job. */
    private static final Pattern USUAL =
            Pattern.compile("usr|local|s?bin|opt|etc|srv|var|www|home|lib|log|run|tmp|dev|null");

    private ImportedNames() {}

    /** Gives each job that shares its name a suffix: a word that only this job has, or else a hash. */
    static void makeUnique(List<ImportedJob> jobs, Errors remarks) {
        Map<String, Integer> uses = new HashMap<>();
        Map<String, Integer> longer = new HashMap<>();
        jobs.forEach(job -> uses.merge(look(job.key), 1, Integer::sum));
        jobs.forEach(job -> job.suffixes.forEach(word -> longer.merge(look(job.key) + "-" + word, 1, Integer::sum)));
        Set<String> taken = new HashSet<>();
        List<ImportedJob> renamed = new ArrayList<>();
        for (ImportedJob job : jobs) {
            String look = look(job.key);
            if (!((job.hasGivenKey || uses.getOrDefault(look, 0) == 1) && taken.add(look))) {
                renamed.add(job);
            }
        }
        for (ImportedJob job : renamed) {
            List<String> own = List.of(Setting.SHELL, Setting.COMMAND, Setting.SCHEDULE, Setting.USER).stream()
                    .map(setting -> job.settings.getOrDefault(setting.name, ""))
                    .toList();
            String stem = look(job.key) + "-";
            String suffix = job.suffixes.stream()
                    .filter(word -> !stem.contains(word + "-"))
                    .filter(word -> longer.getOrDefault(stem + word, 0) == 1 && !uses.containsKey(stem + word))
                    .findFirst()
                    .orElse(JobEntry.hash(own).substring(0, 4));
            String base = (job.key.matches("[^#].{0,39}") ? job.key : "job") + "-" + suffix;
            job.key = base;
            for (int count = 2; !taken.add(look(job.key)); count++) {
                job.key = base + "-" + count;
            }
            if (job.hasGivenKey) {
                remarks.add(
                        job.line,
                        "An earlier line has the same key, so this job is called " + job.key
                                + ". The two can now run at the same time: join them if they must not.");
            }
        }
    }

    private static String look(String key) {
        return JobFileReader.look(Key.parse(key));
    }

    /** The name for {@code same-machine}. Crontabs with other jobs get other names, even if they have the same user. */
    static String ofCrontab(List<ImportedJob> jobs) {
        List<String> keys = jobs.stream().map(job -> job.key).sorted().toList();
        return "crontab-" + JobEntry.hash(keys).substring(0, 6);
    }

    /** Words that may tell a line from others with the same program, the best first: paths, names of options, user and time. */
    static List<String> suffixes(String script, CronLine line) {
        Stream<String> words = ShellWord.split(script).stream()
                .map(ShellWord::text)
                .filter(word -> word.startsWith("/") || word.startsWith("--"))
                .flatMap(word ->
                        Stream.of(word.replaceAll("^--|=.*|\\.\\w{1,4}$", "").split("/", -1)))
                .filter(word -> word.matches("[a-z][a-z._-]{1,24}\\d{0,2}")
                        && !USUAL.matcher(word).matches());
        String time = line.schedule()
                .replaceFirst("^\\*/(\\d+) ", "every $1m ")
                .replaceFirst("^(\\d) ", "0$1 ")
                .replaceFirst("^(\\d+) (\\d+) ", "at $2h$1 ")
                .replaceFirst("^(\\d+) \\* ", "hourly $1 ")
                .replaceFirst("^\\* ", "every minute ");
        return Stream.concat(words, Stream.of(line.user(), time))
                .map(ImportedNames::plain)
                .filter(word -> !word.isEmpty())
                .distinct()
                .toList();
    }

    private static String plain(String text) {
        String name = text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
        return name.substring(0, Math.min(name.length(), LONGEST_NAME)).replaceAll("^-|-$", "");
    }

    /**
     * Names a job after its program and first argument, such as {@code artisan-schedule-run}. All nodes see a key, so it never
     * has the value of an option, which may be a password.
     */
    static String name(String script) {
        List<ShellWord> words = ShellWord.split(script);
        boolean isPreparation = false;
        int brackets = 0;
        String wrapper = "";
        for (int i = 0; i < words.size(); i++) {
            ShellWord word = words.get(i);
            String before = i == 0 ? "" : words.get(i - 1).text();
            String option = i < 2 ? "" : words.get(i - 2).fileName() + " " + before;
            if (brackets > 0 || (before.endsWith("$") && word.text().equals("("))) { // as in sleep $((RANDOM % 60))
                brackets += word.text().equals("(") ? 1 : word.text().equals(")") ? -1 : 0;
            } else if (!word.isWord()) {
                isPreparation = word.text().equals("<") || word.text().equals(">");
                wrapper = "";
            } else if (isOperand(wrapper, before, word.text())) {
                wrapper = wrapper.equals("flock") ? "" : wrapper;
            } else if (isPreparation
                    || PREPARATIONS.contains(word.fileName())
                    || option.matches("(perl|python|ruby|php)[\\d.]* -[cer]")) {
                isPreparation = true;
            } else if (before.matches("-l?c") && word.text().contains(" ")) {
                return name(word.text());
            } else if (word.fileName().matches("flock|sudo|timeout|env|ionice")) {
                wrapper = word.fileName();
            } else if (!word.isAssignment() && !PREFIX.matcher(word.fileName()).matches()) {
                String program = word.fileName().split(" ", 2)[0].replaceFirst("\\.\\w{1,4}$", "");
                String name = plain(program + "-" + argument(words.subList(i + 1, words.size())));
                return name.isEmpty() ? "job" : name;
            }
        }
        return "job";
    }

    /** Whether {@code word} belongs to the program {@code wrapper}, as the lock file of flock or the user of sudo does. */
    private static boolean isOperand(String wrapper, String before, String word) {
        return wrapper.equals("flock")
                ? !word.matches("-.*|[\\d.]+")
                : (wrapper + " " + before).matches("sudo -[ug]|timeout -s|env -[uC]|ionice -c");
    }

    /** A subcommand that follows the program, or else the name in the first absolute path. */
    private static String argument(List<ShellWord> rest) {
        if (!rest.isEmpty() && rest.get(0).text().matches("[a-z][a-z:_-]{1,24}")) {
            return rest.get(0).text();
        }
        return rest.stream()
                .takeWhile(ShellWord::isWord)
                .filter(word -> word.isLiteral() && word.text().startsWith("/"))
                .map(word -> word.text().replaceAll("/$|.*/(?=.)", ""))
                .findFirst()
                .orElse("");
    }
}
