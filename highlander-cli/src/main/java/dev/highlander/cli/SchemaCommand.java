package dev.highlander.cli;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.input.Settings;
import dev.highlander.cli.input.Settings.Origin;
import dev.highlander.jdbc.JdbcSchema;
import dev.highlander.kubernetes.KubernetesSchema;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.PostgresLedger;
import dev.highlander.redis.RedisLocks;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "schema",
        customSynopsis = "highlander schema [--database NAME] [--namespace NAME] [--schema SCHEMA] [OPTIONS]%n",
        header = "Prints the tables that highlander needs, or its permissions in Kubernetes or Redis.",
        description = {
            "Give the statements to your database administrator, or to Flyway or Liquibase. This command"
                    + " does not connect.",
            "",
            "Without --database these are the statements for the Postgres tables of a namespace: the ledger, which lists the holders of keys, and the tables beside it. You can execute them again, even while nodes run: they keep"
                    + " existing data, and only raise the longest lease. With --database the statements create the SQL tables that hold the locks. Execute those once.",
            "",
            "With --database kubernetes the output is a Role and its RoleBindings, for kubectl apply in the"
                    + " namespace of the pods. With --database redis it is a command that gives an ACL user the fewest permissions.%n",
        },
        exitCodeList = {
            "0:the statements are on standard output",
            "64:the command line or a variable is wrong",
            "70:a bug in highlander",
        },
        footer = {
            "  highlander schema | psql app",
            "  highlander schema --namespace billing --schema ops --lease 30s --grant-to app",
            "  highlander schema --job-output --grant-to agent | psql app",
            "  highlander schema --database mysql >V7__highlander.sql",
            "  highlander schema --database kubernetes --grant-to app | kubectl apply -f -",
            "  highlander schema --database redis --grant-to app | redis-cli",
        })
final class SchemaCommand extends Settings.Aware implements Callable<Integer> {
    private final PrintStream out;

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            order = 1,
            description = "The namespace of the ledger. Default: default.")
    private Namespace namespace = Namespace.DEFAULT;

    @Option(
            names = "--schema",
            paramLabel = "SCHEMA",
            order = 2,
            description = "An existing schema for the ledger and its tables. Default: public.")
    private String schema = "public";

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            order = 3,
            description = "The longest lease that a node may have. Default: 10s.")
    private @Nullable Lease lease;

    @Option(
            names = "--grant-to",
            paramLabel = "ROLE",
            order = 4,
            split = ",",
            description =
                    "The roles of nodes that do not own the tables. Each gets only the permissions that it needs. For Kubernetes, name service accounts (default: default). For Redis, name ACL users (default: highlander).")
    private List<String> roles = List.of();

    @Option(
            names = "--job-records",
            order = 4,
            description =
                    "Print only the table highlander_jobs, for nodes without a ledger (no --ledger). Can't be set by a variable or a file.")
    private boolean jobRecords;

    @Option(
            names = "--job-output",
            order = 4,
            description =
                    "Print only the table for the output of an agent's jobs, or with --database redis the permissions"
                            + " for it. Other nodes don't need it. Can't be set by a variable or a file.")
    private boolean jobOutput;

    @Option(
            names = "--database",
            paramLabel = "NAME",
            order = 5,
            description = "Print the lock tables for this database: mysql, mariadb, postgres or h2, or the untested"
                    + " sqlserver or oracle. With other, print standard SQL. With kubernetes, print the Role for Leases."
                    + " With redis or valkey, print the ACL rule.")
    private @Nullable String database;

    @Option(
            names = "--flow-schema",
            paramLabel = "NAMESPACE",
            order = 6,
            description = "With --database kubernetes: print only a FlowSchema, which protects the Leases in this"
                    + " namespace of Kubernetes from throttling.")
    private @Nullable String flowSchema;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            order = 80,
            description = "Read options from this file: one name=value on each line, with the names of these options"
                    + " without the dashes. Default: /etc/highlander/config, if it exists.")
    @SuppressWarnings("UnusedVariable") // Settings reads it by name, before parsing is complete.
    private @Nullable Path config;

    SchemaCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() {
        jobOutput &= settings.origin("job-output") == Origin.COMMAND_LINE;
        if (jobOutput) {
            refuse("with --job-output", "namespace", "lease", "job-records");
        }
        if ("kubernetes".equalsIgnoreCase(database)) {
            out.print(kubernetes());
            return ExitStatus.OK;
        }
        refuse("without --database kubernetes", "flow-schema");
        if (database != null) {
            out.print(database.matches("(?i)redis|valkey") ? redis() : tables(database));
            return ExitStatus.OK;
        }
        if (schema.isBlank()) {
            throw FailedException.usage("--schema is empty. Give the name of one, or leave it out for public.");
        }
        if (roles.stream().anyMatch(String::isBlank)) {
            throw FailedException.usage("--grant-to has an empty role. Separate the names with single commas.");
        }
        (jobOutput ? PostgresLedger.jobOutput(schema, roles) : ledger()).forEach(each -> out.println(each + ";"));
        return ExitStatus.OK;
    }

    /** A file of options may have job-records for its nodes. That must not hide the ledger. */
    private List<String> ledger() {
        return jobRecords && settings.origin("job-records") == Origin.COMMAND_LINE
                ? PostgresLedger.jobRecords(schema, roles)
                : PostgresLedger.tables(namespace, schema, lease == null ? Lease.DEFAULT : lease, roles);
    }

    private String kubernetes() {
        refuse("with --database kubernetes", "namespace", "schema", "lease", "job-records", "job-output");
        try {
            if (flowSchema == null) {
                return KubernetesSchema.role(roles.isEmpty() ? List.of("default") : roles);
            }
            refuse("with --flow-schema, which covers all service accounts of the namespace", "grant-to");
            return KubernetesSchema.flowSchema(flowSchema);
        } catch (IllegalArgumentException e) {
            throw FailedException.usage(e);
        }
    }

    private String redis() {
        refuse("with --database " + database, "namespace", "schema", "lease", "job-records");
        StringBuilder commands = new StringBuilder();
        for (String user : roles.isEmpty() ? List.of("highlander") : roles) {
            if (!user.matches("[\\w.@:-]+")) {
                throw FailedException.usage("\"" + PrintableText.of(user) + "\" is not the name of a user."
                        + " Give --grant-to names of letters, digits and the signs . @ : _ -.");
            }
            commands.append(
                    "ACL SETUSER " + user + " " + (jobOutput ? RedisLocks.outputRights() : RedisLocks.rights()) + "\n");
        }
        return commands.toString();
    }

    private void refuse(String when, String... options) {
        settings.refuseOnCommandLine(List.of(options), "has no meaning " + when + ". Leave it out.");
    }

    /** All namespaces share the same tables, because the id of a key includes its namespace. */
    private String tables(String name) {
        settings.refuseOnCommandLine(
                List.of("job-records"),
                "is not needed with --database, because its tables already hold the records of jobs. Leave it out.");
        settings.refuseOnCommandLine(
                List.of("namespace", "schema", "grant-to"),
                "applies to the Postgres ledger, so it can't be used with --database. Give one of them.");
        try {
            return jobOutput ? JdbcSchema.jobOutput(name) : JdbcSchema.sql(name, lease == null ? Lease.DEFAULT : lease);
        } catch (IllegalArgumentException e) {
            throw FailedException.usage(e);
        }
    }
}
