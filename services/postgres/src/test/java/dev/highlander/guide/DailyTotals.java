package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.lock.Locks;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.supervisor.Restart;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

public class DailyTotals {
    /** The argument is a URL such as jdbc:postgresql://db.example/app?user=app */
    static void main(String[] args) throws InterruptedException {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(args[0]);
        database.setConnectTimeout(2); // a task has 3 s to end after its key is lost
        LocalDate today = LocalDate.now(ZoneOffset.UTC); // the same on all nodes
        try (Locks locks = PostgresLocks.builder().dataSource(database).connect();
                Highlander highlander = Highlander.with(locks)) {
            highlander
                    .start(highlander
                            .task("daily-totals", term -> runOnce(TermDataSource.of(database), today))
                            .restart(Restart.ON_FAILURE))
                    .await();
        }
    }

    /** Does nothing if a node has completed the job for that day. */
    static void runOnce(DataSource database, LocalDate day) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            try (PreparedStatement first = connection.prepareStatement(
                            "insert into finished (day) values (?) on conflict do nothing");
                    PreparedStatement job = connection.prepareStatement(
                            "insert into totals select ordered, count(*) from orders where ordered = ? group by 1")) {
                first.setObject(1, day);
                if (first.executeUpdate() == 1) {
                    job.setObject(1, day);
                    job.executeUpdate();
                    connection.commit();
                }
            } finally {
                connection.rollback(); // no effect after the commit
            }
        }
    }
}
