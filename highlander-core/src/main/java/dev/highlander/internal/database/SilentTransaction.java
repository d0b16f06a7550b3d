package dev.highlander.internal.database;

import java.time.Duration;

/**
 * A transaction on Postgres that has written or locked rows, and waits for its client.
 *
 * @param began its {@code xact_start}, in a form that means the same in every session
 * @param client its role and address, for people
 * @param silence the time since its client sent the last statement
 * @param blocksOwnRole whether a session of the role with which the locks log in waits for it, perhaps behind other sessions
 */
public record SilentTransaction(int pid, String began, String client, Duration silence, boolean blocksOwnRole) {
    /**
     * Ends nothing once this transaction is over, even if its session or its number is in use again. The function gets a constant, because
     * Pgpool-II would otherwise begin a failover.
     */
    public String terminationSql() {
        return "select pg_terminate_backend(" + pid + ") from pg_stat_activity where pid = " + pid
                + " and xact_start = '" + began + "';";
    }
}
