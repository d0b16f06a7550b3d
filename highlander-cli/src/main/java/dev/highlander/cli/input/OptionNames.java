package dev.highlander.cli.input;

import java.util.Set;

/**
 * The names of the options of all commands, each of which can be a variable too. A list, since to find them out takes a
 * description of all commands, and a tenth of a second at each start; a test compares.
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
            "quorum",
            "ready-timeout",
            "ready-when",
            "restart",
            "schema",
            "secret",
            "secret-file",
            "stop-within",
            "takeover-within",
            "to",
            "verbose",
            "watch");

    private OptionNames() {}
}
