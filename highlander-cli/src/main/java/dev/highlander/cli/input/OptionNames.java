package dev.highlander.cli.input;

import java.util.Set;

/**
 * The names of the options of all commands. Each option can also be set by a variable. The names are listed here because
 * inspecting all commands would add 0.1 s to each start. A test compares the list with the commands.
 */
public final class OptionNames {
    public static final Set<String> ALL = Set.of(
            "address",
            "allow-visible-password",
            "backoff",
            "bind",
            "cluster",
            "config",
            "connect",
            "connect-timeout",
            "database",
            "detection",
            "directory",
            "dns",
            "drivers",
            "flow-schema",
            "force",
            "grace",
            "grant-to",
            "guard-by",
            "hide-credentials",
            "http",
            "if-free",
            "insecure",
            "interval",
            "jdbc",
            "jdbc-schema",
            "job",
            "job-records",
            "json",
            "key",
            "lease",
            "ledger",
            "limit",
            "listen",
            "local",
            "locks",
            "log",
            "namespace",
            "node",
            "not-replicated",
            "on-change",
            "on-loss",
            "once-per",
            "only-address",
            "peers",
            "postgres",
            "quiet",
            "quorum",
            "ready-timeout",
            "ready-when",
            "restart",
            "schema",
            "secret",
            "secret-file",
            "stop-within",
            "stored-requests-only",
            "succeeded-within",
            "takeover-within",
            "time-limit",
            "to",
            "verbose",
            "watch");

    private OptionNames() {}
}
