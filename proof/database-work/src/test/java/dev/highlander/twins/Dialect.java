package dev.highlander.twins;

import dev.highlander.twins.Work.Gate;

/** The SQL that differs between the servers. */
enum Dialect {
    POSTGRES,
    MARIADB;

    /** A table whose column {@code seq} counts from 1. */
    String numbers() {
        return this == POSTGRES ? "generate_series(1, 1000) seq" : "seq_1_to_1000";
    }

    String sleep(int seconds) {
        return (this == POSTGRES ? "pg_sleep(" : "sleep(") + seconds + ")";
    }

    String close(Gate gate) {
        return this == POSTGRES ? "pg_advisory_lock(" + lock(gate) + ")" : "get_lock(" + lock(gate) + ", 3600)";
    }

    String open(Gate gate) {
        return (this == POSTGRES ? "pg_advisory_unlock(" : "release_lock(") + lock(gate) + ")";
    }

    String pass(Gate gate) {
        return this == POSTGRES ? "pg_advisory_xact_lock_shared(" + lock(gate) + ")" : close(gate) + " + " + open(gate);
    }

    String countStatementsAtGates() {
        return this == POSTGRES
                ? "select count(*) from pg_stat_activity where datname = current_database()"
                        + " and wait_event = 'advisory' and query like 'insert into charges%'"
                : "select count(*) from information_schema.processlist where db = database() and state = 'User lock'";
    }

    private String lock(Gate gate) {
        return this == POSTGRES ? "hashtext('" + gate + "')" : "concat(database(), '" + gate + "')";
    }
}
