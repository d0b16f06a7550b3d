package dev.highlander.cli.place;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.Passwords;
import dev.highlander.cli.input.Settings;
import dev.highlander.cli.input.Settings.Origin;
import dev.highlander.cli.report.Explanation.Stop;
import dev.highlander.cli.report.PlaceTexts;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.Announcement;
import dev.highlander.postgres.DatabaseUrl;
import dev.highlander.postgres.PostgresBounds;
import dev.highlander.postgres.PostgresLocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say where keys are kept; the same for all commands. */
public final class PlaceOptions implements Settings.Aware {
    private static final String VARIABLE = "DATABASE_URL";
    /** What is wrong with the service's variable can be set right here without changing the service. */
    private static final String OWN_VARIABLE = "HIGHLANDER_POSTGRES";

    /** Only Postgres has a history. These options are refused there, with the reason. */
    public static final Set<String> WITHOUT_HISTORY = Stream.concat(
                    Stream.of("local", "directory", "cluster", "jdbc", "jdbc-schema", "drivers", "not-replicated"),
                    ClusterOptions.ABOUT_IT.stream())
            .collect(Collectors.toUnmodifiableSet());

    private Settings settings = Settings.none();

    @Option(
            names = "--postgres",
            paramLabel = "URL",
            order = 10,
            description = "Keep keys in this Postgres: postgres://user@host:5432/database or"
                    + " jdbc:postgresql://host:5432/database. Without --postgres, --local, --cluster and --jdbc, DATABASE_URL"
                    + " says where.")
    private @Nullable String postgres;

    @Option(
            names = "--local",
            order = 11,
            description = "Keep keys in lock files of this machine: unique among its processes only.")
    private boolean local;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            order = 12,
            description = "With --local: where the lock files are. Default: a directory of this user's own.")
    private @Nullable Path directory;

    @Option(
            names = "--jdbc",
            paramLabel = "URL",
            order = 12,
            description = "Keep keys in tables of this SQL database: jdbc:mysql://host/database, say.")
    private @Nullable String jdbc;

    @Option(
            names = "--jdbc-schema",
            paramLabel = "NAME",
            order = 12,
            description = "With --jdbc: the schema of the tables. Default: where the connection finds them.")
    private @Nullable String jdbcSchema;

    @Option(
            names = "--drivers",
            paramLabel = "DIR",
            order = 12,
            description = "With --jdbc: the folder with the jar of the database's JDBC driver. Default:"
                    + " /usr/local/lib/highlander/drivers.")
    private @Nullable Path drivers;

    @Option(
            names = "--not-replicated",
            order = 12,
            description = "With --jdbc: promise that the server has no replicas and is none, which spares each new node"
                    + " its first wait on MySQL, MariaDB and the untested SQL Server. If that is wrong, two copies may"
                    + " run after a failover.")
    private boolean notReplicated;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            order = 13,
            description = "Keeps the keys of applications apart that share a database. Default: default.")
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
            description = "Read options from this file: a line name=value each, named as here without the dashes."
                    + " Default: /etc/highlander/config, if it is there.")
    @SuppressWarnings("UnusedVariable") // it is read by its name, before the options are complete
    private @Nullable Path config;

    @Override
    public void settings(Settings where) {
        settings = where;
    }

    public Namespace namespace() {
        return namespace;
    }

    public boolean isLocal() {
        return chosen().filter("local"::equals).isPresent();
    }

    public boolean isCluster() {
        return chosen().filter("cluster"::equals).isPresent();
    }

    private boolean isJdbc() {
        return chosen().filter("jdbc"::equals).isPresent();
    }

    /** The chosen place if that is not a Postgres, else empty. */
    public String otherThanPostgres() {
        return chosen().filter(place -> !place.equals("postgres")).orElse("");
    }

    /** Of the options that say where keys are kept, the one from the earliest place. */
    private Optional<String> chosen() {
        return given().stream().min(Comparator.comparing(settings::origin));
    }

    private List<String> given() {
        List<String> given = new ArrayList<>();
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

    /** The lease where none is given depends on where keys are kept. */
    public Lease lease(NodeOptions how) {
        return isCluster() && !how.hasLease() ? cluster.lease() : how.lease();
    }

    /** Whether anything says where keys are kept. */
    public boolean isGiven(Map<String, String> environment) {
        return !given().isEmpty() || !environment.getOrDefault(VARIABLE, "").isBlank();
    }

    /** A lease has no meaning with lock files, unless those were chosen in an earlier place than it. */
    public void refuseLease(NodeOptions how) {
        if (isLocal() && how.hasLease() && !settings.outranks("local", "lease")) {
            throw FailedException.usage(
                    "--lease has no meaning with --local, where a key can't be lost while its process"
                            + " lives. Leave it out.");
        }
    }

    /** Nor has a ledger, except in Postgres. */
    public void refuseLedger(NodeOptions how) {
        String other = otherThanPostgres();
        if (!other.isEmpty() && how.ledger().kept() && !settings.outranks(other, "ledger")) {
            throw FailedException.usage(
                    "--ledger has no meaning with --" + other + ": the ledger is a table of --postgres. Leave it out.");
        }
    }

    /**
     * Tells a key of this place from others on this machine. Lock files elsewhere, such as another user's, are another
     * place whatever their directory is called: what runs under them is not left behind by an earlier holder.
     */
    public String scope(Key key, Locks locks) {
        String place = locks instanceof LocalLocks files
                ? "files " + identity(files.directory())
                : chosen().orElse("postgres");
        return place + "\n" + namespace + "\n" + key.normal();
    }

    /** Its device and number where the system has them: containers have directories of the same name. */
    private static String identity(Path directory) {
        try {
            Object number =
                    Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
            return number == null ? directory.toString() : number.toString();
        } catch (IOException e) {
            return directory.toString();
        }
    }

    /** Returns the place of the keys for a command that only asks. */
    public Place place(Map<String, String> environment) {
        return place(environment, new NodeOptions(), null);
    }

    /**
     * Where keys are kept.
     *
     * @param guard the last to die of what is run, if that listens for other nodes; null if none will
     * @throws FailedException if that is not to be known, or would give a secret away
     */
    public Place place(
            Map<String, String> environment, NodeOptions how, @Nullable Supplier<@Nullable Announcement> guard) {
        refuseTwo();
        refuseUnrelated();
        Addresses.forgetSoon();
        if (isLocal()) {
            if (directory != null && directory.toString().isBlank()) { // would be wherever each is started
                throw FailedException.usage(settings.shown("directory")
                        + " is empty. Give the directory of the lock files, or leave it out for this user's own.");
            }
            return new LocalPlace(namespace, directory);
        }
        if (directory != null && !settings.outranks(chosen().orElse("postgres"), "directory")) {
            throw FailedException.usage(settings.shown("directory")
                    + " says where the lock files of --local are, but --local is not given. Give both or neither.");
        }
        if (isCluster()) {
            return cluster.place(namespace, settings);
        }
        if (jdbc != null && isJdbc()) {
            return jdbcPlace(jdbc);
        }
        DatabaseUrl url = postgres != null
                ? url(settings.shown("postgres"), postgres, "", environment)
                : fromEnvironment(environment);
        if (postgres != null && Passwords.isIn(url)) {
            refuseVisible(
                    "postgres",
                    "DATABASE_URL or into a file that --config names, or the password into ~/.pgpass or PGPASSWORD");
        }
        url.warnings().forEach(warning -> settings.warn(warning.what() + " " + warning.remedy()));
        DatabaseUrl complete = Passwords.complete(url, environment, settings::warn);
        return new PostgresPlace(namespace, complete, how.ledger(), guard);
    }

    private Place jdbcPlace(String url) {
        if (!url.startsWith("jdbc:")) {
            throw FailedException.usage(
                    "Invalid value of " + settings.shown("jdbc") + ": Write a URL such as jdbc:mysql://host/database.");
        }
        Path folder = drivers == null ? JdbcDrivers.USUAL_FOLDER : drivers;
        JdbcPlace place = JdbcPlace.of(namespace, url, jdbcSchema, folder, notReplicated, settings);
        if (place.hasPassword()) {
            refuseVisible("jdbc", "HIGHLANDER_JDBC or into a file that --config names");
        }
        return place;
    }

    /**
     * What is explained of such a place.
     *
     * @param asked the lock service there, if it was connected to
     */
    public PlaceTexts texts(Guarantee guarantee, Lease lease, Stop stop, NodeOptions how, @Nullable Locks asked) {
        if (isLocal()) {
            return new LocalTexts(guarantee, stop);
        }
        if (isCluster()) {
            return new ClusterTexts(guarantee, stop);
        }
        if (isJdbc()) {
            return new JdbcTexts(guarantee, stop);
        }
        PostgresBounds bounds = asked instanceof PostgresLocks locks ? locks.bounds() : new PostgresBounds(lease);
        return new PostgresTexts(bounds, guarantee, stop, how.ledger().kept(), asked != null);
    }

    private void refuseTwo() {
        String first = chosen().orElse("");
        for (String other : given()) {
            if (!other.equals(first) && settings.origin(other) == settings.origin(first)) {
                throw FailedException.usage("Both " + settings.shown(first) + " and " + settings.shown(other)
                        + " are given. Give one of them.");
            }
        }
    }

    /** What is on the command line counts, or is refused; a file may be for several commands. */
    public void refuseUnrelated() {
        for (String option : isJdbc() ? List.<String>of() : List.of("jdbc-schema", "drivers", "not-replicated")) {
            if (settings.origin(option) == Origin.COMMAND_LINE) {
                throw FailedException.usage(settings.shown(option)
                        + " is about the database of --jdbc, but --jdbc is not given. Give both or neither.");
            }
        }
        for (String option : isCluster() ? List.<String>of() : ClusterOptions.ABOUT_IT) {
            if (settings.origin(option) == Origin.COMMAND_LINE) {
                throw FailedException.usage(settings.shown(option)
                        + " is about a peer cluster, but --cluster is not given. Give both or neither.");
            }
        }
    }

    /** {@code elsewhere} is where the URL of {@code option} may be, which has a password. */
    private void refuseVisible(String option, String elsewhere) {
        if (settings.origin(option) == Origin.COMMAND_LINE && !visiblePassword) {
            throw FailedException.usage("The URL of --" + option
                    + " has a password, and every user of this machine can read the command line. Put the URL into "
                    + elsewhere + ". If nobody else is here, --allow-visible-password accepts it.");
        }
        settings.file(option).ifPresent(Passwords::refuseReadable);
    }

    private static DatabaseUrl fromEnvironment(Map<String, String> environment) {
        String url = environment.get(VARIABLE);
        if (url == null || url.isBlank()) {
            throw FailedException.usage("Nothing says where keys are kept. Give --postgres URL, set " + VARIABLE
                    + " in the environment, or give --local for this machine alone. Or give --jdbc URL for another SQL"
                    + " database, or --cluster NAME for a cluster without a server." + ofVariablesAlone(environment));
        }
        return url(VARIABLE, url, " Or set " + OWN_VARIABLE + ", which is for highlander alone.", environment);
    }

    /** PGHOST and others complete a URL. Without one they may be there for other programs. */
    private static String ofVariablesAlone(Map<String, String> environment) {
        return Stream.of("PGHOST", "PGHOSTADDR", "PGSERVICE")
                .filter(environment::containsKey)
                .findFirst()
                .map(name -> " For the database that " + name + " leads to, set " + OWN_VARIABLE + "=postgres://.")
                .orElse("");
    }

    /** {@code otherwise} is what else would help. */
    private static DatabaseUrl url(String from, String url, String otherwise, Map<String, String> environment) {
        try {
            return DatabaseUrl.parse(url, environment);
        } catch (IllegalArgumentException e) {
            throw FailedException.usage("Invalid value of " + from + ": " + e.getMessage() + otherwise);
        }
    }
}
