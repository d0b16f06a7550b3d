package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.lock.Locks;
import dev.highlander.postgres.PostgresLocks;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

public class OutboxRelay {
    /** Kafka, JMS, a mail server. */
    interface Broker {
        void publish(long id, String message) throws Exception;
    }

    private final DataSource database;
    private final Broker broker;

    OutboxRelay(DataSource database, Broker broker) {
        this.database = database;
        this.broker = broker;
    }

    /** The argument is a URL such as jdbc:postgresql://db.example/app?user=app */
    static void main(String[] args) throws InterruptedException {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(args[0]);
        database.setConnectTimeout(2); // a task has 3 s to end after its key is lost
        database.setOptions("-c idle_in_transaction_session_timeout=5s"); // a frozen node must not block the next one

        OutboxRelay relay = new OutboxRelay(
                TermDataSource.of(database), // aborts the task's connection when the key is lost
                (id, message) -> System.out.println(id + " " + message));
        try (Locks locks = PostgresLocks.builder().dataSource(database).connect();
                Highlander highlander = Highlander.with(locks)) {
            highlander.run("outbox", relay::run).await();
        }
    }

    /** Runs on one node at a time. */
    void run(Term term) throws Exception {
        while (!Thread.interrupted()) {
            if (!publishNext(term)) {
                Thread.sleep(100);
            }
        }
    }

    /** One step, in a transaction of its own. Returns false if the outbox is empty. */
    private boolean publishNext(Term term) throws Exception {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            try (PreparedStatement next = connection.prepareStatement(
                            "delete from outbox where id = (select min(id) from outbox) returning id, message");
                    ResultSet message = next.executeQuery()) {
                if (!message.next()) {
                    return false;
                }
                refuseOlder(term, connection);
                broker.publish(message.getLong("id"), message.getString("message"));
                connection.commit();
                return true;
            } finally {
                connection.rollback(); // no effect after the commit
            }
        }
    }

    /** Records the token, or fails if the table has a greater one. */
    private static void refuseOlder(Term term, Connection connection) throws SQLException {
        try (PreparedStatement fence = connection.prepareStatement("""
                insert into fence (key, token) values (?, ?)
                on conflict (key) do update set token = excluded.token where fence.token <= excluded.token
                """)) {
            fence.setString(1, term.key().toString());
            fence.setLong(2, term.token());
            if (fence.executeUpdate() == 0) {
                throw new IllegalStateException("Token " + term.token() + " is outdated. Another node has taken over.");
            }
        }
    }
}
