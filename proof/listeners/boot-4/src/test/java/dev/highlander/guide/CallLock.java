package dev.highlander.guide;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

public record CallLock(JdbcTemplate database, TransactionTemplate transactions) {
    /** Returns false at once if another transaction has the lock. */
    public boolean onPostgres(String name, Runnable work) {
        return runIfLocked("select 1 where pg_try_advisory_xact_lock(hashtextextended(?, 0))", name, work);
    }

    /** Also returns false if the table has no row with this name. */
    public boolean onMySql(String name, Runnable work) {
        return runIfLocked("select 1 from call_lock where name = ? for update skip locked", name, work);
    }

    private boolean runIfLocked(String query, String name, Runnable work) {
        return transactions.execute(status -> {
            boolean isLocked = !database.queryForList(query, name).isEmpty();
            if (isLocked) {
                work.run();
            }
            return isLocked;
        });
    }
}
