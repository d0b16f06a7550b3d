package dev.highlander.cli.jobfile;

import dev.highlander.cli.input.PrintableText;
import dev.highlander.internal.settings.PlaceCheck;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Finds the defaults and the jobs in the text of a job file. */
final class JobFileReader {
    static final int MAX_JOBS = 5_000;

    private static final String JOBS = "jobs";
    private static final String DEFAULTS = "defaults";
    private static final String FORM =
            "Begin with jobs:, then indent each job's name with a colon, and indent its command: below that.";

    private final boolean asRoot;
    private final Errors errors;
    private final List<JobDefinition> jobs = new ArrayList<>();
    private final Map<String, Yaml.Text> keys = new HashMap<>();
    private final Set<Path> environmentFiles = new HashSet<>();
    /** The jobs that need a schedule or a {@code restart} of their own. With {@code same-machine}, all jobs do. */
    private final Set<Key> mustDeclare = new HashSet<>();

    private Section defaults = new Section();
    private int words;
    private long size;
    private boolean hasSameMachine;

    private JobFileReader(boolean asRoot, Errors errors) {
        this.asRoot = asRoot;
        this.errors = errors;
    }

    /** Returns the jobs, or none if it has added errors. */
    static List<JobDefinition> read(String text, boolean asRoot, Errors errors) {
        JobFileReader reader = new JobFileReader(asRoot, errors);
        try {
            List<Yaml> documents = YamlSyntax.parse(text);
            if (documents.isEmpty()) {
                throw new Refusal(1, "The file is empty. " + FORM);
            }
            documents.forEach(reader::document);
            reader.checkSameMachine();
            reader.refuseUndeclared();
        } catch (Refusal e) {
            errors.add(e.line, e.text());
        }
        return errors.isEmpty() ? reader.jobs : List.of();
    }

    /** Each document has its own defaults, so that imports can be appended to each other. */
    private void document(Yaml root) {
        defaults = new Section();
        if (!(root instanceof Yaml.Pairs top)) {
            throw new Refusal(root.line(), "This is not a job file. " + FORM + " agent --import converts a crontab.");
        }
        Map<String, Yaml.Pair> parts = new HashMap<>();
        for (Yaml.Pair pair : top.pairs()) {
            String name = pair.key().name();
            Yaml.Pair earlier = parts.putIfAbsent(name, pair);
            if (errors.isFull()) {
                return;
            } else if (!name.equals(JOBS) && !name.equals(DEFAULTS)) {
                errors.add(
                        pair.key().line(),
                        Section.unknown(pair.key(), Set.of(JOBS, DEFAULTS), "Indent it below jobs: or defaults:."));
            } else if (earlier != null) {
                errors.add(pair.key().line(), Section.twice(name, earlier.key().line()));
            }
        }
        Yaml.Pair shared = parts.get(DEFAULTS);
        if (shared != null) {
            defaults(shared.value());
        }
        Yaml.Pair all = parts.get(JOBS);
        int line = all == null ? root.line() : all.key().line();
        if (all != null
                && all.value() instanceof Yaml.Items list
                && !list.items().isEmpty()) {
            throw new Refusal(line, "jobs is a list, and must be a mapping without dashes. " + FORM);
        }
        if (all == null
                || !(all.value() instanceof Yaml.Pairs entries)
                || entries.pairs().isEmpty()) {
            throw new Refusal(line, "The file has no jobs. " + FORM);
        }
        int count = entries.pairs().size();
        if (jobs.size() + count > MAX_JOBS) {
            throw new Refusal(
                    line,
                    "The file has " + (jobs.size() + count) + " jobs. One agent can run at most " + MAX_JOBS + ".");
        }
        size += entries.size() + (shared == null ? 0 : shared.value().size() * count);
        YamlTree.checkSize(size, line);
        int first = jobs.size();
        entries.pairs().forEach(this::job);
        noteUndeclared(jobs.subList(first, jobs.size()));
        hasSameMachine |= defaults.has(Setting.SAME_MACHINE);
    }

    /** A default of {@code restart} says nothing about a job that stands among scheduled ones. */
    private void noteUndeclared(List<JobDefinition> ofDocument) {
        boolean hasOnlyDaemons = defaults.get(Setting.RESTART).isPresent()
                && ofDocument.stream().allMatch(job -> job.timing().isEmpty());
        if (!hasOnlyDaemons) {
            ofDocument.stream()
                    .filter(JobDefinition::isEnabled)
                    .map(JobDefinition::key)
                    .forEach(mustDeclare::add);
        }
    }

    /** Waits until the other errors are fixed, because one of them may be a misspelt schedule. */
    private void refuseUndeclared() {
        boolean sharesMachines = hasSameMachine
                || jobs.stream().anyMatch(job -> job.sameMachine().isPresent());
        boolean isOtherwiseValid = errors.isEmpty();
        for (JobDefinition job : jobs) {
            if (job.isUndeclaredDaemon() && (sharesMachines || (isOtherwiseValid && mustDeclare.contains(job.key())))) {
                errors.add(
                        job.line(),
                        JobFile.undeclared(job, "has no schedule, so it would run in a loop like a daemon"));
            }
        }
    }

    private void checkSameMachine() {
        Map<Key, JobDefinition> firsts = new HashMap<>();
        jobs.forEach(job -> job.sameMachine().ifPresent(name -> {
            JobDefinition first = firsts.computeIfAbsent(name, _ -> job);
            Yaml.Text namesake = keys.get(foldedKey(name));
            if (namesake != null) {
                errors.add(
                        namesake.line(),
                        "The job " + Section.shown(namesake)
                                + " has the same name as a same-machine group, but their keys must differ. Rename one of them.");
            }
            if (!first.preferredNodes().equals(job.preferredNodes())
                    || !first.avoidedNodes().equals(job.avoidedNodes())) {
                errors.add(
                        job.line(),
                        "The job shares its machine with the job in line " + first.line()
                                + ", but has other preferred-nodes or avoided-nodes. Give both the same, for example in defaults.");
            }
        }));
    }

    private void defaults(Yaml value) {
        switch (value) {
            case Yaml.Pairs mapping -> defaults = new Section(mapping, defaults, errors);
            case Yaml.Text text when text.isMissing() -> {}
            case Yaml.Text _, Yaml.Items _ ->
                errors.add(
                        value.line(),
                        "defaults is not a mapping. Write KEY: VALUE below it, with a space after the colon.");
        }
        for (Setting<?> setting : Setting.WITHOUT_DEFAULT) {
            if (defaults.has(setting)) {
                errors.add(defaults.line(setting), setting.name + " can't have a default. Move it to its job.");
            }
        }
    }

    private void job(Yaml.Pair pair) {
        Yaml.Text name = pair.key();
        if (errors.isFull()) {
            return;
        }
        if (name.text().startsWith("\u00a0")) {
            throw YamlSyntax.oddIndent(name.line());
        }
        if (!(pair.value() instanceof Yaml.Pairs mapping)) {
            errors.add(
                    name.line(),
                    Setting.BY_NAME.containsKey(name.name())
                            ? name.name()
                                    + " is a setting, but is indented like the name of a job. Indent it below its job."
                            : "The job " + Section.shown(name) + " has no settings. Write command: or shell: below it,"
                                    + " indented, with a space after the colon.");
            return;
        }
        Section own = new Section(mapping, defaults, errors);
        JobEntry entry = new JobEntry(own, defaults, errors);
        JobDefinition job = entry.define(key(name, entry.isScheduled()), name);
        jobs.add(job);
        // A text that is split, or an alias, makes more strings than the tree has counted.
        words += job.words().size()
                + job.preferredNodes().size()
                + job.avoidedNodes().size();
        YamlTree.checkValues(words, name.line());
        if (asRoot) {
            if (job.user().isEmpty() && !entry.isWrong(Setting.USER)) {
                errors.add(
                        name.line(),
                        "The job " + Section.shown(name) + " has no user, and the agent runs as root. Add user: NAME to"
                                + " it or to defaults, even if the name is root.");
            }
            int line = entry.source(Setting.ENVIRONMENT_FILE).line(Setting.ENVIRONMENT_FILE);
            job.environmentFile().filter(environmentFiles::add).ifPresent(file -> checkRights(file, line));
        }
    }

    private Key key(Yaml.Text name, boolean isScheduled) {
        try {
            Key key = Key.parse(name.text());
            PlaceCheck.scope("name of the job", name.text());
            if (isScheduled && !(key instanceof Key.Named)) {
                errors.add(name.line(), "The name of a scheduled job can't be a numeric key. Use a text name.");
            }
            Yaml.Text earlier = keys.putIfAbsent(foldedKey(key), name);
            if (earlier != null) {
                errors.add(
                        name.line(),
                        "The job " + Section.shown(name)
                                + (earlier.text().equals(name.text()) ? " is already" : " looks like the job")
                                + " in line " + earlier.line() + ". Rename or remove one of them.");
            }
            return key;
        } catch (IllegalArgumentException e) {
            errors.add(name.line(), String.valueOf(e.getMessage()));
            return Key.of("invalid");
        }
    }

    /** Equal for keys that people would mistake for each other. */
    static String foldedKey(Key key) {
        return key.normal().toString().toLowerCase(Locale.ROOT);
    }

    private void checkRights(Path file, int line) {
        try {
            RootOnly.problem(file)
                    .ifPresent(problem -> errors.add(
                            line, "The environment file " + PrintableText.escaped(file.toString()) + " " + problem));
        } catch (IOException _) {
            // The file may exist only on other machines, or later. Each start checks it again.
        }
    }
}
