package dev.highlander.spring.internal.locks;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.spring.ApplicationDatabase;
import dev.highlander.spring.internal.SetupException;
import java.util.List;
import java.util.function.Supplier;

/** Mistakes in the configuration of the locks, each with its remedy. No text contains a password. */
public final class LockProblems {
    private static final String OR_LOCAL =
            "Or set highlander.locks=cluster to do without a server, highlander.locks=local if all instances run on this"
                    + " machine, as in development, or highlander.enabled=false if nothing is to run.";

    private LockProblems() {}

    static SetupException emptyUrl() {
        return new SetupException(
                "highlander.url is empty.",
                "Set it to the URL of the lock service, or remove it to use the application's database. If it comes from an"
                        + " environment variable, set that variable.");
    }

    static SetupException placeholderInUrl() {
        return new SetupException(
                "highlander.url has a ${placeholder} without a value.",
                "Set the property or the environment variable that it names. Write a literal $ as %24.");
    }

    static SetupException twoPlaces(String other) {
        return new SetupException(
                "Both highlander.url and " + other + " name a lock service.",
                "Remove one of them. All instances must use the same lock service.");
    }

    static SetupException otherKind(String provider, String kind) {
        return new SetupException(
                "highlander.url is a URL of the lock service \"" + provider + "\", but highlander.locks is " + kind
                        + ".",
                "Remove highlander.locks, and let highlander.url name the lock service that you want."
                        + (provider.equals("postgres") && kind.equals("jdbc")
                                ? " For tables in Postgres, write tables:jdbc:postgresql://host/database."
                                : ""));
    }

    static SetupException noProvider(String origin, IllegalArgumentException why) {
        return new SetupException(
                origin + " can't be used: " + why.getMessage(),
                "Change " + origin + ", or the dependencies of the application.",
                why);
    }

    static SetupException badService(String origin, String properties, IllegalArgumentException why) {
        return new SetupException(
                "The lock service of " + origin + " can't be used: " + why.getMessage(),
                "Correct " + properties + ".",
                why);
    }

    static SetupException uncountedReplicas(Problem refusal) {
        return new SetupException(
                refusal.what(), refusal.remedy() + " The property for that setting is highlander.redis.servers.");
    }

    static SetupException oldMongoDriver() {
        return new SetupException(
                "Locks in MongoDB need version 5.4 or newer of its driver, and this application has an older one.",
                "Upgrade to Spring Boot 3.5 or newer, or choose another lock service.");
    }

    static SetupException noDatabase() {
        return new NoLockServiceException(
                "Highlander has no lock service: the application has no SQL database.",
                "Set spring.datasource.url to your database, or highlander.url to a lock service that all instances reach."
                        + " To use the application's MongoDB or Redis, set highlander.locks=mongodb or highlander.locks=redis. "
                        + OR_LOCAL);
    }

    static SetupException onlyR2dbc() {
        return new NoLockServiceException(
                "Highlander has no lock service: the application reaches its database only through R2DBC, and locks need JDBC."
                        + " Spring Boot ignores spring.datasource.url in such an application.",
                "Set highlander.url to a JDBC URL of the same database, such as jdbc:postgresql://host/database, and"
                        + " set highlander.postgres.username and .password. Another kind of database needs its JDBC driver,"
                        + " and its log-in in the URL.");
    }

    static SetupException unknownWrapper(String dataSource, String driver) {
        return new NoLockServiceException(
                "Highlander can't tell where the data source \"" + dataSource
                        + "\" leads, because it does not know its driver \"" + driver + "\".",
                "Set highlander.url to the URL of the database without that driver, with its log-in. Or set"
                        + " highlander.locks=jdbc to keep the locks in tables, through that driver.");
    }

    static SetupException ledgerWithoutPostgres(String dataSource, ApplicationDatabase database) {
        return new NoLockServiceException(
                "highlander.postgres.ledger is true, but the data source \"" + dataSource + "\" (" + database
                        + ") does not lead to a Postgres. The ledger (Highlander's own tables) needs Postgres.",
                "Remove highlander.postgres.ledger, or set highlander.postgres.url to a Postgres that all instances reach.");
    }

    static SetupException notPostgres(ApplicationDatabase database) {
        return new NoLockServiceException(
                "Highlander has no lock service: the application's database (" + database + ") is not a Postgres.",
                "Set highlander.postgres.url to a Postgres that all instances reach. " + OR_LOCAL);
    }

    static SetupException notPostgres(String dataSource, IllegalArgumentException why) {
        return new NoLockServiceException(
                "Highlander has no lock service: the data source \"" + dataSource + "\" does not lead to a Postgres. "
                        + why.getMessage(),
                "Set highlander.locks=jdbc to keep the locks in tables there, or highlander.postgres.url to a Postgres that"
                        + " all instances reach. " + OR_LOCAL,
                why);
    }

    static SetupException inMemory(String dataSource, Throwable cause) {
        return new NoLockServiceException(
                "The data source \"" + dataSource
                        + "\" is in the memory of this process, so its locks do not exclude other instances.",
                "Set highlander.locks=jdbc if this is the only instance. Otherwise set spring.datasource.url to a database"
                        + " server, or highlander.postgres.url to a Postgres that all instances reach. "
                        + OR_LOCAL,
                cause);
    }

    static SetupException inFile(String dataSource) {
        return new NoLockServiceException(
                "Highlander has no lock service: the data source \"" + dataSource + "\" is a file on this machine.",
                "Set highlander.locks=local to use lock files, which also cover one machine and do not block your transactions."
                        + " For instances on several machines, set highlander.url to a lock service that all of them reach.");
    }

    static SetupException noDataSource() {
        return new SetupException(
                "highlander.locks=jdbc needs a data source, and the application has none.",
                "Set spring.datasource.url, or define a bean of the type DataSource.");
    }

    static SetupException missingTables() {
        return new SetupException(
                "highlander.locks=jdbc needs the dependency dev.highlander:highlander-jdbc, which is missing.",
                "Add that dependency, which highlander-spring-boot-starter has unless it is excluded.");
    }

    static SetupException severalDatabases(List<String> names) {
        return new NoLockServiceException(
                "Highlander does not know in which database to keep its locks: there are " + names.size() + " ("
                        + String.join(", ", names) + ").",
                "Set highlander.postgres.data-source to the name of one of the data source beans, make one of them"
                        + " @Primary, or set highlander.postgres.url. All instances need the same one.");
    }

    static SetupException schemaWithoutLedger() {
        return new SetupException(
                "highlander.postgres.ledger-schema is set, but the ledger is off.",
                "Set highlander.postgres.ledger=true on all instances, or remove the schema.");
    }

    static SetupException noSuchDataSource(String name, List<String> names) {
        return new SetupException(
                "highlander.postgres.data-source names \"" + name
                        + "\", and there is no data source bean of that name.",
                names.isEmpty()
                        ? "The application has none: set highlander.postgres.url instead."
                        : "Use one of: " + String.join(", ", names) + ".");
    }

    static SetupException hiddenSettings(String name, String type) {
        return new NoLockServiceException(
                "The data source \"" + name + "\", a " + type
                        + ", does not expose its connection settings, and Highlander needs a connection of its own, outside of any pool.",
                "If it leads to a Postgres, set highlander.postgres.url, username and password to those of the data source."
                        + " For any other database, set highlander.locks=jdbc.");
    }

    static SetupException badPostgres(String origin, boolean isOurs, IllegalArgumentException why) {
        return new SetupException(
                "Highlander can't keep its locks in the Postgres of " + origin + ": " + why.getMessage(),
                isOurs
                        ? "Correct " + origin + ", or the other properties under highlander.postgres."
                        : "Correct that setting, or set highlander.postgres.url to another Postgres.",
                why);
    }

    static SetupException missingPostgres() {
        return new SetupException(
                "Locks on Postgres need the dependency dev.highlander:highlander-postgres, which is missing.",
                "Add that dependency, which highlander-spring-boot-starter has unless it is excluded.");
    }

    /** Returns the value of {@code property}, or refuses the property if its value is out of range. */
    public static <T> T checked(String property, Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw badValue(property, e);
        }
    }

    static SetupException badValue(String property, RuntimeException why) {
        return new SetupException(property + " can't be used: " + why.getMessage(), "Change " + property + ".", why);
    }

    public static SetupException badLease(IllegalArgumentException why) {
        return new SetupException(
                "No singleton can run with these settings: " + why.getMessage(),
                "Raise highlander.lease on all instances. In a cluster without that property, choose a slower highlander.cluster.detection. Or set highlander.when-stuck=report if every singleton is sure to end when it is"
                        + " interrupted.",
                why);
    }
}
