package dev.highlander.cli.jobfile;

import dev.highlander.Location;
import dev.highlander.cli.guard.GuardOptions;
import dev.highlander.cli.guard.OnLoss;
import dev.highlander.cli.guard.TermTo;
import dev.highlander.cli.input.Converters;
import dev.highlander.cli.input.Durations;
import dev.highlander.cli.run.ChildOptions;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A key of a job, and the way to read its value. */
final class Setting<T> {
    /** The jobs for which a key has a meaning. */
    enum Scope {
        ALL,
        DAEMON,
        SCHEDULED
    }

    /** Reads a value, or throws. A reader of several values may add errors instead. */
    interface Reader<T> {
        T read(Yaml.Pair given, Errors errors);
    }

    static final Map<String, Setting<?>> BY_NAME = new LinkedHashMap<>();

    static final Setting<List<String>> COMMAND = pair("command", Scope.ALL, Values::command);
    static final Setting<List<String>> SHELL = pair("shell", Scope.ALL, Values::shell);
    static final Setting<Boolean> ENABLED = text("enabled", Scope.ALL, Values::flag);
    static final Setting<String> USER = text("user", Scope.ALL, Values::user);
    static final Setting<Map<String, String>> ENVIRONMENT =
            new Setting<>("environment", Scope.ALL, Values::environment);
    static final Setting<Path> ENVIRONMENT_FILE = text("environment-file", Scope.ALL, Values::path);
    static final Setting<Path> WORKING_DIRECTORY = text("working-directory", Scope.ALL, Values::path);
    static final Setting<Boolean> KEEP_OUTPUT = text("keep-output", Scope.ALL, Values::flag);
    static final Setting<List<String>> PREFERRED_NODES = pair("preferred-nodes", Scope.ALL, Values::nodes);
    static final Setting<List<String>> AVOIDED_NODES = pair("avoided-nodes", Scope.ALL, Values::nodes);
    static final Setting<OnLoss> ON_LOSS = text("on-loss", Scope.ALL, GuardOptions::parseOnLoss);
    static final Setting<TermTo> TERM_TO = text("term-to", Scope.ALL, GuardOptions::parseTermTo);

    static final Setting<String> SCHEDULE = text("schedule", Scope.SCHEDULED, Values::schedule);
    static final Setting<Schedule> EVERY = text("every", Scope.SCHEDULED, Values::rate);
    static final Setting<Key> SAME_MACHINE = text("same-machine", Scope.SCHEDULED, Values::machineKey);
    static final Setting<ZoneId> ZONE = text("zone", Scope.SCHEDULED, Values::zone);
    static final Setting<Duration> TIME_LIMIT = text("time-limit", Scope.SCHEDULED, new Converters.OfLimit()::convert);
    static final Setting<Integer> RETRIES = text("retries", Scope.SCHEDULED, Values::retries);
    static final Setting<Duration> RETRY_PAUSE = text("retry-pause", Scope.SCHEDULED, Durations::parse);
    static final Setting<Duration> CATCH_UP = text("catch-up", Scope.SCHEDULED, new Converters.OfLimit()::convert);
    static final Setting<Duration> OUTLAST = text("outlast", Scope.SCHEDULED, new Converters.OfOutlast()::convert);
    static final Setting<JobSpec.Overlap> OVERLAP = text("overlap", Scope.SCHEDULED, Values::overlap);
    static final Setting<Boolean> BACKGROUND = text("background", Scope.SCHEDULED, Values::keepsBackground);
    static final Setting<Boolean> STARTED_BY_ANYBODY = text("started-by-anybody", Scope.SCHEDULED, Values::flag);
    static final Setting<URI> PING = text("ping", Scope.SCHEDULED, Values::ping);
    static final Setting<List<String>> MAIL_TO = pair("mail-to", Scope.SCHEDULED, Values::recipients);
    static final Setting<Boolean> MAIL_ON = text("mail-on", Scope.SCHEDULED, Values::mailsOnlyFailures);
    static final Setting<String> ON_FAILURE = pair("on-failure", Scope.SCHEDULED, Values::script);

    static final Setting<URI> ADDRESS = text("address", Scope.DAEMON, Location::parseAddress);
    static final Setting<String> GRACE = child("grace", Scope.ALL);
    static final Setting<String> RESTART = child("restart", Scope.DAEMON);
    static final Setting<String> BACKOFF = child("backoff", Scope.DAEMON);
    static final Setting<String> READY_WHEN = child("ready-when", Scope.DAEMON);
    static final Setting<String> READY_TIMEOUT = child("ready-timeout", Scope.DAEMON);
    static final Setting<String> ON_CHANGE = child("on-change", Scope.DAEMON);
    static final Setting<String> POD_LABEL = child("pod-label", Scope.DAEMON);

    static final List<Setting<String>> OF_CHILD =
            List.of(GRACE, RESTART, BACKOFF, READY_WHEN, READY_TIMEOUT, ON_CHANGE, POD_LABEL);
    static final List<Setting<?>> WITHOUT_DEFAULT = List.of(COMMAND, SHELL, SCHEDULE, EVERY, ADDRESS, POD_LABEL);

    final String name;
    final Scope scope;
    final Reader<T> reader;

    private Setting(String name, Scope scope, Reader<T> reader) {
        this.name = name;
        this.scope = scope;
        this.reader = reader;
        BY_NAME.put(name, this);
    }

    private static <T> Setting<T> pair(String name, Scope scope, Function<Yaml.Pair, T> reader) {
        return new Setting<>(name, scope, (given, _) -> reader.apply(given));
    }

    private static <T> Setting<T> text(String name, Scope scope, Function<String, T> reader) {
        return pair(name, scope, given -> reader.apply(Values.text(given).text().strip()));
    }

    private static Setting<String> child(String name, Scope scope) {
        return pair(name, scope, given -> {
            boolean isScript = name.equals("on-change") || name.equals("ready-when");
            String text =
                    isScript ? Values.script(given) : Values.text(given).text().strip();
            var _ = ChildOptions.of(Map.of(name, text));
            return text;
        });
    }

    boolean appliesTo(boolean isScheduled) {
        return scope != (isScheduled ? Scope.DAEMON : Scope.SCHEDULED);
    }
}
