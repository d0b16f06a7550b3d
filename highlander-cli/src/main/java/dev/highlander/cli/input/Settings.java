package dev.highlander.cli.input;

import dev.highlander.internal.settings.SpellingSuggestion;
import dev.highlander.internal.settings.UnresolvedVariable;
import dev.highlander.internal.settings.UnresolvedVariable.Kind;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Fills in missing options from variables and from a file, and remembers the source of each option. An option
 * {@code --connect-timeout} is the variable {@code HIGHLANDER_CONNECT_TIMEOUT} and the line {@code connect-timeout=...} of the
 * file.
 */
public final class Settings {
    /** A class with options that needs to know their sources. */
    public abstract static class Aware {
        protected Settings settings = none();

        public final void settings(Settings found) {
            settings = found;
        }
    }

    /** The source of an option's value, from the highest precedence to the lowest. */
    public enum Origin {
        COMMAND_LINE,
        ENVIRONMENT,
        FILE,
        DEFAULT
    }

    private static final String PREFIX = "HIGHLANDER_";
    private static final String CONFIG = "config";
    /**
     * The variables that {@code highlander run} sets for its command. A highlander inside that command does not read them as
     * options.
     */
    private static final Set<String> OF_A_TERM = Set.of(PREFIX + "KEY", PREFIX + "NODE");

    /** These values of HIGHLANDER_LOCKS are for the property {@code highlander.locks} of a Spring application. */
    private static final Set<String> OF_SPRING = Set.of("postgres", "jdbc", "cluster", "local");

    private static final String TOKEN = PREFIX + "TOKEN";

    /** These options may have a script, whose variables are for its shell. */
    private static final Set<String> HOOKS = Set.of("on-change", "ready-when");

    /** The subject of a doubt that matters only if no option names a lock service. */
    public static final String FALLBACK = "DATABASE_URL";

    /** The options that choose the lock service, or the file that may choose it. */
    private static final Set<String> CHOICES = Set.of("locks", "postgres", "jdbc", "cluster", "local", CONFIG);

    private record Setting(OptionSpec option, String value, Origin origin, String shown) {}

    /** A sign that this node would not exclude the others. {@code subject} is an option, or {@link #FALLBACK}. */
    private record Doubt(String subject, String warning, String refusal) {}

    private final Map<String, Setting> found = new LinkedHashMap<>();
    private final Set<String> onCommandLine = new TreeSet<>();
    private final Consumer<String> warnings;
    private final List<Doubt> doubts = new ArrayList<>();
    private boolean takesKeys;
    private List<OptionSpec> options = List.of();
    private Set<String> variables = Set.of();
    private @Nullable ConfigFile file;

    private Settings(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** The name of an option without its dashes. */
    public static String name(OptionSpec option) {
        return option.longestName().replaceFirst("^--", "");
    }

    public static String variable(String name) {
        return PREFIX + name.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    static List<OptionSpec> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .toList();
    }

    /** Returns settings in which every option has its default. */
    public static Settings none() {
        return new Settings(_ -> {});
    }

    /**
     * Finds values for the options that {@code given} lacks.
     *
     * @param usual the default configuration file, which need not exist; null for none
     * @throws FailedException if a variable or the file is invalid
     */
    public static Settings find(
            ParseResult given, Map<String, String> environment, @Nullable Path usual, Consumer<String> warnings) {
        Settings settings = new Settings(warnings);
        settings.read(given, environment, usual);
        return settings;
    }

    private void read(ParseResult given, Map<String, String> environment, @Nullable Path usual) {
        variables = OptionNames.ALL.stream().map(Settings::variable).collect(Collectors.toUnmodifiableSet());
        options = options(given.commandSpec());
        for (OptionSpec option : options) {
            if (given.hasMatchedOption(option)) {
                onCommandLine.add(name(option));
            } else {
                fromEnvironment(option, environment);
            }
        }
        takesKeys = Set.of("run", "agent").contains(given.commandSpec().name())
                && !onCommandLine.contains("check")
                && !onCommandLine.contains("import");
        if (options.stream().anyMatch(option -> name(option).equals(CONFIG))) {
            Set<String> inFile = new TreeSet<>(OptionNames.ALL);
            inFile.remove(CONFIG);
            file = configFile(given, inFile, usual);
            if (file != null) {
                options.forEach(this::fromFile);
            }
        }
        warnOfMisspelt(environment.keySet());
        for (OptionSpec option : options) {
            checkVariables(option);
        }
    }

    private void checkVariables(OptionSpec option) {
        String name = name(option);
        if (origin(name) == Origin.DEFAULT || HOOKS.contains(name)) {
            return;
        }
        Setting setting = found.get(name);
        String value = setting != null ? setting.value : String.join(",", option.originalStringValues());
        checkVariables(name, shown(name), kindOf(name), value);
    }

    /** Warns of an unresolved variable in {@code value}, or leaves it to {@link #refuseDoubts}. */
    public void checkVariables(String subject, String shown, Kind kind, String value) {
        UnresolvedVariable.find(shown, kind, value)
                .ifPresent(variable -> variable.refusal()
                        .ifPresentOrElse(
                                refusal -> doubt(subject, variable.warning(), refusal),
                                () -> warn(variable.warning())));
    }

    /** A command that takes no key only warns, because an operator must still reach the nodes that run with such settings. */
    private void doubt(String subject, String warning, String refusal) {
        if (takesKeys) {
            doubts.add(new Doubt(subject, warning, refusal));
        } else {
            warn(warning);
        }
    }

    /** Notes that a source which may name the lock service is ignored, for the reason {@code why}. */
    public void doubtFallback(String warning, String why) {
        doubt(
                FALLBACK,
                warning,
                "The keys would be in the database of " + FALLBACK + ", because " + why
                        + ", so a second copy could run."
                        + " Set HIGHLANDER_LOCKS to the lock service that the running nodes use. To move the keys, stop those nodes first.");
    }

    /**
     * Settles the doubts about where the keys are. Those whose subject is not in use become warnings.
     *
     * @throws FailedException for a doubt whose subject is in use
     */
    public void refuseDoubts(Predicate<String> isInUse) {
        for (Doubt doubt : doubts) {
            if (isInUse.test(doubt.subject)) {
                throw FailedException.usage(doubt.refusal);
            }
        }
        doubts.forEach(doubt -> warn(doubt.warning));
        doubts.clear();
    }

    private static Kind kindOf(String option) {
        return switch (option) {
            case "node" -> Kind.NODE;
            case "namespace", "key", "cluster", "directory", "jdbc-schema", "ledger" -> Kind.SCOPE;
            case "secret" -> Kind.SECRET;
            case "locks", "postgres", "jdbc" -> Kind.URL;
            default -> Kind.OTHER;
        };
    }

    /** Whether the command has this switch, and any source has turned it on. Call this after parsing is complete. */
    public boolean isOn(String name) {
        return options.stream().anyMatch(option -> name(option).equals(name) && option.<Boolean>getValue());
    }

    private void fromEnvironment(OptionSpec option, Map<String, String> environment) {
        String variable = variable(name(option));
        String value = environment.getOrDefault(variable, "").strip(); // values in the file are stripped too
        boolean ofATerm = environment.containsKey(TOKEN) && OF_A_TERM.contains(variable);
        boolean ofSpring = variable.equals(PREFIX + "LOCKS") && OF_SPRING.contains(value.toLowerCase(Locale.ROOT));
        if (!value.isEmpty() && !ofATerm && !ofSpring) {
            // Files of variables often have quotes, and some tools that read them keep the quotes.
            if (ConfigFile.isQuoted(value)) {
                throw FailedException.usage("The value of " + variable
                        + " is in quotes, which would become part of it. Remove them; docker's --env-file, for example,"
                        + " keeps quotes.");
            }
            found.put(name(option), new Setting(option, value, Origin.ENVIRONMENT, variable));
        }
    }

    private @Nullable ConfigFile configFile(ParseResult given, Set<String> known, @Nullable Path usual) {
        Setting variable = found.get(CONFIG);
        String path = variable != null
                ? variable.value
                : given.<Object>matchedOptionValue("--" + CONFIG, "").toString();
        if (path.isEmpty() && !onCommandLine.contains(CONFIG)) {
            return usual == null || Files.notExists(usual) ? null : usualFile(usual, known);
        }
        try {
            return ConfigFile.read(Path.of(path), known, shown(CONFIG));
        } catch (InvalidPathException _) {
            throw FailedException.usage("The name of the configuration file has a NUL character. Remove it.");
        }
    }

    /** Reads the default file. A user who may not read it, or its folder, goes on without it. */
    private @Nullable ConfigFile usualFile(Path path, Set<String> known) {
        if (Files.isReadable(path)) {
            return ConfigFile.read(path, known, shown(CONFIG));
        }
        String shown = (Files.exists(path) ? "" : "the folder of ") + "the configuration file "
                + PrintableText.of(path.toString());
        doubtFallback(
                "This user can't read " + shown
                        + ", so its options are ignored. If you need them, use sudo or give --config another file.",
                "this user can't read " + shown);
        return null;
    }

    private void fromFile(OptionSpec option) {
        String name = name(option);
        String value = file == null ? null : file.values().getProperty(name);
        if (file != null && value != null && !onCommandLine.contains(name) && !found.containsKey(name)) {
            String line = name + " in " + PrintableText.of(file.path().toString());
            found.put(name, new Setting(option, value, Origin.FILE, line));
        }
    }

    /** Warns only of variables that resemble an option, because other tools use the same prefix. */
    private void warnOfMisspelt(Set<String> present) {
        for (String variable : new TreeSet<>(present)) {
            if (variable.startsWith(PREFIX)
                    && !variables.contains(variable)
                    && !ServiceLinks.isOne(variable, present)) {
                String rest = variable.substring(PREFIX.length());
                variables.stream()
                        .sorted()
                        .map(name -> name.substring(PREFIX.length()))
                        .filter(name -> SpellingSuggestion.distance(rest, name) <= (name.length() < 6 ? 1 : 2))
                        .findFirst()
                        .ifPresent(name -> misspelt(PrintableText.of(variable), name));
            }
        }
    }

    private void misspelt(String variable, String meant) {
        String option = meant.toLowerCase(Locale.ROOT);
        String warning =
                "The variable " + variable + " matches no option, and is ignored. Did you mean " + PREFIX + meant + "?";
        boolean wouldCount = origin(option).compareTo(Origin.ENVIRONMENT) > 0;
        if (wouldCount && option.equals("namespace")) {
            doubt(
                    option,
                    warning,
                    "The variable " + variable + " is not " + PREFIX + meant
                            + ", so this node would not exclude the nodes that have that namespace. Correct it."
                            + " If other nodes already run with this spelling, stop them first, or two copies will run.");
        } else if (wouldCount && CHOICES.contains(option)) {
            doubtFallback(warning, "the variable " + variable + " is not " + PREFIX + meant);
        } else {
            warn(warning);
        }
    }

    /** The variables of the options of all commands. */
    public Set<String> variables() {
        return variables;
    }

    public void warn(String text) {
        warnings.accept(text);
    }

    /** Turns the values from variables and the configuration file into further command-line arguments. */
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        found.values().forEach(setting -> arguments.addAll(arguments(setting)));
        return arguments;
    }

    private static List<String> arguments(Setting setting) {
        String option = setting.option.longestName();
        Class<?> type = setting.option.type();
        if (type == boolean[].class) {
            if (!setting.value.matches("[0-2]")) {
                throw invalid(setting, "0, 1 or 2");
            }
            return Collections.nCopies(Integer.parseInt(setting.value), option);
        }
        if ((type == boolean.class || type == Boolean.class) && !setting.value.matches("true|false")) {
            throw invalid(setting, "true or false");
        }
        return List.of(option + "=" + setting.value);
    }

    private static FailedException invalid(Setting setting, String expected) {
        return FailedException.usage("Invalid value of " + setting.shown + ": write " + expected + " instead of \""
                + PrintableText.of(setting.value) + "\".");
    }

    public Origin origin(String name) {
        Setting setting = found.get(name);
        return onCommandLine.contains(name) ? Origin.COMMAND_LINE : setting == null ? Origin.DEFAULT : setting.origin;
    }

    /** Names the source of an option for a message: the option itself, its variable, or its line in the file. */
    public String shown(String name) {
        Setting setting = found.get(name);
        return setting == null ? "--" + name : setting.shown;
    }

    /** Returns a sentence for each option that {@code message} names, if a variable or the file has set that option. */
    public String sources(String message) {
        return found.entrySet().stream()
                .filter(each -> Pattern.compile("--" + each.getKey() + "(?![\\w-])")
                        .matcher(message)
                        .find())
                .filter(each -> !message.contains(each.getValue().shown))
                .map(each -> " --" + each.getKey() + " is set by " + each.getValue().shown + ".")
                .collect(Collectors.joining());
    }

    /** Whether the option {@code name} comes from a source with higher precedence than the option {@code other}. */
    public boolean outranks(String name, String other) {
        return origin(name).compareTo(origin(other)) < 0;
    }

    /** Refuses these options on the command line. Variables and the file may have them for other commands. */
    public void refuseOnCommandLine(List<String> names, String why) {
        for (String name : names) {
            if (onCommandLine.contains(name)) {
                throw FailedException.usage("--" + name + " " + why);
            }
        }
    }

    /** Refuses two given options that exclude each other, unless one outranks the other. */
    public void refuseTie(String name, String other) {
        if (origin(name) == origin(other)) {
            throw FailedException.usage(
                    "Both " + shown(name) + " and " + shown(other) + " are given. Give one of them.");
        }
    }

    /** The file that an option came from, if it came from one. */
    public Optional<Path> file(String name) {
        return origin(name) == Origin.FILE ? Optional.ofNullable(file).map(ConfigFile::path) : Optional.empty();
    }
}
