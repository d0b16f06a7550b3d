package dev.highlander.cli.jobfile;

import dev.highlander.cli.guard.OnLoss;
import dev.highlander.cli.guard.StopMethod;
import dev.highlander.cli.guard.TermTo;
import dev.highlander.cli.run.ChildOptions;
import dev.highlander.internal.crypto.Sha256;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Joins the keys of one job with the defaults, and checks that they fit together. */
final class JobEntry {
    private final Section own;
    private final Section defaults;
    private final Errors errors;
    private final boolean isScheduled;

    /** The input of the hash: each value in effect, in a fixed order. */
    private final List<String> meaning = new ArrayList<>();

    JobEntry(Section own, Section defaults, Errors errors) {
        this.own = own;
        this.defaults = defaults;
        this.errors = errors;
        isScheduled = own.has(Setting.SCHEDULE) || own.has(Setting.EVERY);
    }

    boolean isScheduled() {
        return isScheduled;
    }

    /** The section that decides {@code setting}. */
    Section source(Setting<?> setting) {
        return own.has(setting) ? own : defaults;
    }

    boolean isWrong(Setting<?> setting) {
        return source(setting).isWrong(setting);
    }

    private <T> Optional<T> get(Setting<T> setting) {
        return setting.appliesTo(isScheduled) ? source(setting).get(setting) : Optional.empty();
    }

    /** Returns the job. It is incomplete if errors were added. */
    JobDefinition define(Key key, Yaml.Text name) {
        check(name);
        List<String> words =
                hashed(own.get(Setting.COMMAND).or(() -> own.get(Setting.SHELL)).orElse(List.of()));
        Map<String, String> environment =
                new TreeMap<>(defaults.get(Setting.ENVIRONMENT).orElse(Map.of()));
        if (own.has(Setting.ENVIRONMENT) && own.get(Setting.ENVIRONMENT).isEmpty()) {
            environment.clear();
        }
        own.get(Setting.ENVIRONMENT).ifPresent(environment::putAll);
        hashed(List.copyOf(environment.keySet()));
        hashed(List.copyOf(environment.values()));
        ChildOptions child = child();
        hashed(child.meaning());
        var user = hashed(get(Setting.USER));
        var environmentFile = hashed(get(Setting.ENVIRONMENT_FILE));
        var directory = hashed(get(Setting.WORKING_DIRECTORY));
        StopMethod stopMethod = stopMethod();
        var address = hashed(get(Setting.ADDRESS));
        var preferred = hashed(get(Setting.PREFERRED_NODES).orElse(List.of()));
        var avoided = hashed(get(Setting.AVOIDED_NODES).orElse(List.of()));
        boolean keepsOutput = hashed(get(Setting.KEEP_OUTPUT).orElse(true));
        ZoneId zone = get(Setting.ZONE).orElse(ZoneId.of("UTC"));
        var timing = own.get(Setting.SCHEDULE)
                .map(expression -> Schedule.cron(expression, zone))
                .or(() -> own.get(Setting.EVERY))
                .map(schedule -> timing(schedule, zone));
        // These are hashed only if present, so that a job without them keeps its stored hash.
        var sameMachine = get(Setting.SAME_MACHINE).map(this::hashed);
        boolean keepsBackground = get(Setting.BACKGROUND).orElse(false) && hashed(true);
        var outlast = get(Setting.OUTLAST);
        outlast.ifPresent(time -> hashed(List.of(Setting.OUTLAST.name, time)));
        var audience = audience();
        return new JobDefinition(
                key,
                name.line(),
                hash(meaning),
                words,
                user,
                Map.copyOf(environment),
                environmentFile,
                directory,
                child,
                stopMethod,
                address,
                preferred,
                avoided,
                keepsOutput,
                keepsBackground,
                get(Setting.ENABLED).orElse(true),
                !isScheduled && own.get(Setting.RESTART).isEmpty() && !own.isWrong(Setting.RESTART),
                sameMachine,
                outlast,
                audience,
                timing);
    }

    private void check(Yaml.Text name) {
        if (!own.has(Setting.COMMAND) && !own.has(Setting.SHELL)) {
            errors.add(
                    name.line(),
                    "The job " + Section.shown(name)
                            + " has nothing to run. Add command: [PROGRAM, ARGUMENT] or shell: SCRIPT.");
        } else if (own.has(Setting.COMMAND) && own.has(Setting.SHELL)) {
            errors.add(
                    own.line(Setting.SHELL),
                    "The job has both command and shell. Keep one: shell is a script for /bin/sh, not the name of a shell.");
        }
        if (own.has(Setting.EVERY) && own.has(Setting.SCHEDULE)) {
            refuse(Setting.EVERY, "and schedule both say when the job runs. Keep one of them.");
        } else if (own.has(Setting.EVERY) && own.get(Setting.ZONE).isPresent()) {
            refuse(Setting.ZONE, "has no effect with the setting 'every', which ignores the time of day. Remove it.");
        }
        for (Setting<?> setting : Setting.BY_NAME.values()) {
            if (own.get(setting).isPresent() && !setting.appliesTo(isScheduled)) {
                refuse(
                        setting,
                        isScheduled
                                ? "applies only to daemons, but this job has a schedule. Remove it"
                                        + (setting == Setting.RESTART ? ", or use retries." : ".")
                                : "applies only to scheduled commands, but this job is a daemon. Add a schedule, or remove it.");
            }
        }
    }

    private void refuse(Setting<?> setting, String why) {
        errors.add(own.line(setting), setting.name + " " + why);
    }

    /** The default of {@code term-to} is not hashed, so that a job keeps the hash that versions without this key give it. */
    private StopMethod stopMethod() {
        OnLoss onLoss = get(Setting.ON_LOSS).orElse(OnLoss.TERM);
        hashed(onLoss == OnLoss.KILL);
        TermTo termTo = get(Setting.TERM_TO).orElse(TermTo.ALL);
        if (termTo != TermTo.ALL) {
            hashed(List.of(Setting.TERM_TO.name, termTo));
        }
        return new StopMethod(onLoss, termTo);
    }

    private ChildOptions child() {
        Map<String, String> values = new HashMap<>(isScheduled ? Map.of() : Map.of(Setting.RESTART.name, "always"));
        Setting.OF_CHILD.forEach(setting -> get(setting).ifPresent(text -> values.put(setting.name, text)));
        ChildOptions given = ChildOptions.of(values);
        if (given.isIdle(Setting.BACKOFF.name) && own.has(Setting.BACKOFF)) {
            refuse(Setting.BACKOFF, "has no meaning with restart: never. Remove one of them.");
        }
        if (given.isIdle(Setting.READY_TIMEOUT.name)
                && own.has(Setting.READY_TIMEOUT)
                && !isWrong(Setting.READY_WHEN)) {
            refuse(Setting.READY_TIMEOUT, "has no meaning without ready-when. Give both, or remove it.");
        }
        return values.keySet().removeIf(given::isIdle) ? ChildOptions.of(values) : given;
    }

    private JobDefinition.Timing timing(Schedule schedule, ZoneId zone) {
        int retries = hashed(get(Setting.RETRIES).orElse(0));
        if (own.get(Setting.RETRY_PAUSE).isPresent() && !source(Setting.RETRIES).has(Setting.RETRIES)) {
            refuse(Setting.RETRY_PAUSE, "has no meaning without retries. Give both, or remove it.");
        }
        return new JobDefinition.Timing(
                hashed(schedule),
                zone,
                hashed(get(Setting.TIME_LIMIT).filter(limit -> !limit.isZero())),
                retries,
                hashed(get(Setting.RETRY_PAUSE).filter(_ -> retries > 0).orElse(Values.STANDARD.retryPause())),
                catchUp(),
                hashed(get(Setting.OVERLAP).orElse(Values.STANDARD.overlap())),
                hashed(get(Setting.STARTED_BY_ANYBODY).orElse(false)),
                hashed(get(Setting.PING)));
    }

    /** Zero has the hash of the default. That is part of the stored format, so it must not change. */
    private Optional<Duration> catchUp() {
        hashed(get(Setting.CATCH_UP).filter(limit -> !limit.isZero()));
        return get(Setting.CATCH_UP);
    }

    private JobDefinition.Audience audience() {
        if (isScheduled
                && own.get(Setting.MAIL_ON).isPresent()
                && !source(Setting.MAIL_TO).has(Setting.MAIL_TO)) {
            refuse(Setting.MAIL_ON, "has no meaning without mail-to. Give both, or remove it.");
        }
        List<String> mailTo = get(Setting.MAIL_TO).orElse(List.of());
        boolean onlyFailures = !mailTo.isEmpty() && get(Setting.MAIL_ON).orElse(false);
        if (!mailTo.isEmpty()) {
            hashed(List.of(Setting.MAIL_TO.name, String.join(",", mailTo), onlyFailures));
        }
        get(Setting.ON_FAILURE).ifPresent(script -> hashed(List.of(Setting.ON_FAILURE.name, script)));
        return new JobDefinition.Audience(mailTo, onlyFailures, get(Setting.ON_FAILURE));
    }

    private <T> T hashed(T value) {
        if (value instanceof List<?> list) {
            meaning.add(String.valueOf(list.size()));
            list.forEach(item -> meaning.add(item.toString()));
        } else {
            meaning.add(
                    value instanceof Optional<?> optional
                            ? optional.map(Object::toString).orElse("")
                            : String.valueOf(value));
        }
        return value;
    }

    /** Returns 16 hexadecimal digits that stand for {@code texts}. */
    static String hash(List<String> texts) {
        String joined = texts.stream().map(text -> text + '\0').collect(Collectors.joining());
        return Sha256.of(joined).substring(0, 16);
    }
}
