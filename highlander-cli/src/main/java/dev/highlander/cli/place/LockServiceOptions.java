package dev.highlander.cli.place;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.Passwords;
import dev.highlander.cli.input.Settings;
import dev.highlander.cli.input.Settings.Origin;
import dev.highlander.internal.settings.ServiceSwitch;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.provider.PostgresService;
import dev.highlander.spi.Listen;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say where keys are kept; the same for all commands. */
public final class LockServiceOptions extends Settings.Aware {
    private @Nullable LockServiceProvider provider;

    @Option(
            names = "--locks",
            paramLabel = "URL",
            order = 9,
            description = {
                "The lock service, such as postgres://user@host/database. Default: the Postgres of DATABASE_URL.",
                "Others are jdbc:mysql://host/database, kubernetes:, redis://host?servers=1, mongodb://host/database,"
                        + " cluster://NAME?peers=HOST:PORT&quorum=2, file:///DIR, and those in the folder of --drivers."
            })
    private @Nullable String locks;

    @Option(
            names = "--postgres",
            paramLabel = "URL",
            order = 10,
            description = "Keep the locks in this Postgres: postgres://user@host:5432/database or"
                    + " jdbc:postgresql://host:5432/database.")
    private @Nullable String postgres;

    @Option(
            names = "--local",
            order = 11,
            description =
                    "Short for --locks file:, which uses lock files. They exclude only other processes on this machine.")
    private boolean local;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            order = 12,
            description = "The directory of the lock files. Default: a private directory of this user.")
    private @Nullable Path directory;

    @Option(
            names = "--jdbc",
            paramLabel = "URL",
            order = 12,
            description = "Keep the locks in tables of this SQL database, such as jdbc:mysql://host/database.")
    private @Nullable String jdbc;

    @Option(
            names = "--jdbc-schema",
            paramLabel = "NAME",
            order = 12,
            description = "With SQL tables: the schema of the tables. Default: where the connection finds them.")
    private @Nullable String jdbcSchema;

    @Option(
            names = "--drivers",
            paramLabel = "DIR",
            order = 12,
            description = "The folder with the jars of JDBC drivers and of further lock services. Default:"
                    + " /usr/local/lib/highlander/drivers.")
    private @Nullable Path drivers;

    @Option(
            names = "--not-replicated",
            order = 12,
            description = "With SQL tables: promise that the server is not a replica and has no replicas. Each new node"
                    + " then skips its first wait on MySQL, MariaDB and the untested SQL Server. If that is wrong,"
                    + " two copies may run after a failover.")
    @SuppressWarnings("UnusedVariable") // a ServiceSwitch is read by its name
    private boolean notReplicated;

    @Option(
            names = "--portable",
            order = 12,
            description =
                    "With SQL tables: accept a database that Highlander does not know, and treat each reconnect as a possible failover. Each failover"
                            + " must then break all connections, or two copies may run.")
    @SuppressWarnings("UnusedVariable") // a ServiceSwitch is read by its name
    private boolean portable;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            order = 13,
            description = "Separates the keys of applications that share a lock service. Default: default.")
    private Namespace namespace = Namespace.DEFAULT;

    @Option(
            names = "--allow-visible-password",
            order = 14,
            description =
                    "Accept a URL with a password on the command line, where every user of this machine can read it.")
    private boolean visiblePassword;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            order = 80,
            description = "Read options from this file: one name=value on each line, with the names of these options"
                    + " without the dashes. Default: /etc/highlander/config, if it exists.")
    @SuppressWarnings("UnusedVariable") // Settings reads it by name, before parsing is complete.
    private @Nullable Path config;

    public Namespace namespace() {
        return namespace;
    }

    public boolean isLocal() {
        return is("file");
    }

    private boolean is(String kind) {
        return provider().name().equals(kind);
    }

    /** The name of the option that chose the lock service; empty if that lock service has certificates of death. */
    public String withoutCertificates() {
        return provider().settings().contains(Listen.SETTING) ? "" : chosen();
    }

    /** Names the choice of a lock service in a message. */
    public String shown() {
        return chosen().equals("locks") ? "the URL of " + settings.shown("locks") : "--" + chosen();
    }

    /** The option that chooses the lock service. If several are given, the option with the highest precedence wins. */
    private String chosen() {
        return given().stream().min(Comparator.comparing(settings::origin)).orElse("postgres");
    }

    private List<String> given() {
        List<String> given = new ArrayList<>();
        if (locks != null) {
            given.add("locks");
        }
        if (local) {
            given.add("local");
        }
        if (cluster.isGiven()) {
            given.add("cluster");
        }
        if (jdbc != null) {
            given.add("jdbc");
        }
        if (postgres != null) {
            given.add("postgres");
        }
        return given;
    }

    private LockServiceProvider provider() {
        if (provider == null) {
            refuseTwo();
            provider = locks != null && chosen().equals("locks")
                    ? Providers.accepting(locks.strip(), driversFolder(), settings)
                    : Providers.named(chosen().equals("local") ? "file" : chosen(), settings);
        }
        return provider;
    }

    private Path driversFolder() {
        if (drivers != null && Files.isRegularFile(drivers)) {
            throw FailedException.usage(settings.shown("drivers") + " names a file. Give the folder that contains it.");
        }
        return drivers == null ? Drivers.USUAL_FOLDER : drivers;
    }

    /** Whether an option or DATABASE_URL names a lock service. */
    public boolean isGiven(Map<String, String> environment) {
        return !given().isEmpty() || DatabaseVariable.isSet(environment);
    }

    /** Refuses settings that leave in doubt where the keys are. Those of a lock service that is not in use get a warning. */
    public void refuseDoubtfulPlace(Map<String, String> environment) {
        settings.refuseDoubts(subject -> switch (subject) {
            case "namespace", "key" -> true;
            case "directory" -> isLocal();
            case "jdbc-schema" -> is("jdbc");
            case "ledger" -> is("postgres");
            case "secret" -> is("cluster") && !settings.outranks("secret-file", "secret");
            case Settings.FALLBACK -> given().isEmpty() && DatabaseVariable.isSet(environment);
            default -> subject.equals(chosen());
        });
    }

    /**
     * Refuses the options of Postgres with another lock service, and {@code --job-records} with a peer cluster,
     * unless the option that chose the lock service has higher precedence.
     */
    public void refuseLedger(NodeOptions how) {
        if (!is("postgres")) {
            refuseIf(how.keepsLedger(), "ledger", "only Postgres with advisory locks has a ledger");
            for (String option : ServiceSwitch.namesOnlyOf("postgres")) {
                refuseIf(settings.isOn(option), option, "it applies only to Postgres with advisory locks");
            }
        }
        refuseIf(how.jobRecords().orElse(false) && is("cluster"), "job-records", "a peer cluster stores nothing");
        refuseIf(
                settings.isOn("stop-on-outage") && !takes(ServiceSwitch.STOP_ON_OUTAGE),
                "stop-on-outage",
                "with this lock service, a node never takes its key back after an outage");
    }

    private boolean takes(ServiceSwitch option) {
        return option.appliesTo(provider().name(), provider().settings());
    }

    private void refuseIf(boolean isOn, String option, String why) {
        if (isOn && !settings.outranks(chosen(), option)) {
            throw FailedException.usage(
                    "--" + option + " has no meaning with " + shown() + ": " + why + ". Leave it out.");
        }
    }

    /** Returns the lock service for a node that runs no command. It opens no port, even if the URL says so. */
    public LockServiceClient place(Map<String, String> environment, NodeOptions how) {
        return place(environment, how, Listen.OFF, _ -> Listen.OFF);
    }

    /**
     * Returns the lock service for a node.
     *
     * @param guarded adds the guard to the setting {@code listen}, if the option or the URL turns it on
     * @throws FailedException if the options name no lock service, contradict each other, or would expose a secret
     */
    public LockServiceClient place(
            Map<String, String> environment, NodeOptions how, Listen listen, UnaryOperator<Listen> guarded) {
        refuseUnrelated();
        Addresses.forgetSoon();
        LockSettings all = withOptions(LockSettings.of(url(environment)).namespace(namespace), how);
        for (ServiceSwitch option : ServiceSwitch.values()) {
            if (settings.isOn(option.setting()) && takes(option)) {
                all = all.set(option.setting(), "true");
            }
        }
        LockService service =
                configure(listen.isOn() ? all.set(Listen.SETTING, listen.toString()) : all, environment, guarded);
        if (service.urlHasSecret() && !given().isEmpty()) {
            refuseVisible();
        }
        if (is("postgres") && service instanceof PostgresService postgres) { // The first test loads no class.
            postgres.url().warnings().forEach(warning -> settings.warn(warning.what() + " " + warning.remedy()));
            service = postgres.with(Passwords.complete(postgres.url(), environment, settings::warn));
        }
        String jdbcUrl = is("jdbc") ? all.url().substring(all.url().indexOf("jdbc:")) : null;
        LockServiceClient client =
                new LockServiceClient(provider().name(), namespace, service, new Drivers(driversFolder(), jdbcUrl));
        if (how.lease().isPresent() && !settings.outranks(chosen(), "lease") && !client.usesLease(how)) {
            throw FailedException.usage("--lease has no meaning with " + shown()
                    + ", where a key can't be lost while its process lives. Leave it out.");
        }
        return client;
    }

    private LockService configure(LockSettings all, Map<String, String> environment, UnaryOperator<Listen> guarded) {
        try {
            ClassLoader loader = provider().getClass().getClassLoader();
            return provider().configure(all, new Providers.Context(loader, environment, settings, guarded));
        } catch (IllegalArgumentException e) {
            if (given().isEmpty()) {
                throw DatabaseVariable.invalid(e);
            }
            boolean isAboutUrl = all.values().isEmpty() || is("postgres");
            throw isAboutUrl ? FailedException.invalid(settings.shown(chosen()), e, "") : FailedException.usage(e);
        }
    }

    /** Returns a placeholder Postgres, so that {@code explain} works without a lock service. */
    public LockServiceClient anyPostgres(NodeOptions how) {
        return place(Map.of(DatabaseVariable.NAME, "jdbc:postgresql://localhost/any", "PGPASSWORD", "none"), how);
    }

    private String url(Map<String, String> environment) {
        return switch (chosen()) {
            case "locks" -> Objects.requireNonNull(locks);
            case "jdbc" -> Objects.requireNonNull(jdbc);
            case "local" -> "file:";
            case "cluster" -> "cluster:";
            default -> postgres != null ? postgres : DatabaseVariable.read(environment, settings);
        };
    }

    /** Translates the options that belong to one kind of lock service into its settings. */
    private LockSettings withOptions(LockSettings given, NodeOptions how) {
        if (directory != null && isLocal()) {
            if (directory.toString().isBlank()) { // each process would use its own working directory
                throw FailedException.usage(settings.shown("directory")
                        + " is empty. Give the directory of the lock files, or leave it out for this user's own.");
            }
            return given.set("directory", directory.toString());
        }
        if (is("jdbc")) {
            return jdbcSchema == null ? given : given.set("schema", jdbcSchema);
        }
        if (is("cluster")) {
            return cluster.addTo(given, chosen().equals("cluster"), settings);
        }
        if (!is("postgres")) {
            return given;
        }
        LockSettings all = how.jobRecords()
                .map(on -> given.set("job-records", on.toString()))
                .orElse(given);
        return how.ledger().addTo(all);
    }

    private void refuseTwo() {
        String first = chosen();
        for (String other : given()) {
            if (!other.equals(first)) {
                settings.refuseTie(first, other);
            }
        }
        if (first.equals("cluster") && locks != null && locks.matches("(?is)\\s*cluster:.*\\?.*")) {
            throw FailedException.usage(settings.shown("cluster") + " would replace the URL of "
                    + settings.shown("locks") + " and drop its parameters, such as a quorum. Give the whole URL in"
                    + " its place, or make these parameters options.");
        }
    }

    /**
     * Refuses options on the command line that would have no effect. The configuration file may contain them for other
     * commands.
     */
    private void refuseUnrelated() {
        if (directory != null && !isLocal() && !settings.outranks(chosen(), "directory")) {
            throw FailedException.usage(settings.shown("directory")
                    + " applies only to lock files. Give --locks file: too, or leave it out.");
        }
        List<String> ofTables = new ArrayList<>(List.of("jdbc-schema", "drivers"));
        ofTables.addAll(ServiceSwitch.namesOnlyOf("jdbc"));
        for (String option : is("jdbc") ? List.<String>of() : ofTables) {
            boolean findsLockService = option.equals("drivers") && chosen().equals("locks");
            if (settings.origin(option) == Origin.COMMAND_LINE && !findsLockService) {
                throw FailedException.usage(settings.shown(option)
                        + " applies only to SQL tables. Give their URL in --locks, or leave it out.");
            }
        }
        if (!is("cluster")) {
            settings.refuseOnCommandLine(
                    ClusterOptions.ABOUT_IT,
                    "applies only to a peer cluster. Give --locks cluster://NAME too, or leave it out.");
        }
    }

    /** Refuses a URL with a password where other users can read it. */
    private void refuseVisible() {
        String option = chosen();
        String elsewhere = option.equals("postgres")
                ? "DATABASE_URL or into a file that --config names, or the password into ~/.pgpass or PGPASSWORD"
                : Settings.variable(option) + " or into a file that --config names";
        if (settings.origin(option) == Origin.COMMAND_LINE && !visiblePassword) {
            throw FailedException.usage("The URL of --" + option
                    + " has a password, and every user of this machine can read the command line. Put the URL into "
                    + elsewhere + ". If this machine has no other users, --allow-visible-password accepts it.");
        }
        String otherwise = is("postgres") ? ", or put the password into ~/.pgpass" : "";
        settings.file(option).ifPresent(file -> Passwords.refuseReadable("The configuration file", file, otherwise));
    }
}
