package dev.highlander.billing;

import dev.highlander.embedded.PostgresServer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The application's database, which judges the drill. The application's role has no special rights. */
final class Books implements AutoCloseable {
    final PostgresServer server =
            PostgresServer.builder().setting("track_commit_timestamp", "on").start();

    private final SingleConnectionDataSource connection =
            new SingleConnectionDataSource(urlOfApplication(server.port()), true);
    private final JdbcTemplate database = new JdbcTemplate(connection);

    Books() {
        try (var admin = new SingleConnectionDataSource(server.url(), true)) {
            new JdbcTemplate(admin)
                    .execute("create role app login password 'app'; alter database postgres owner to app");
        }
        database.execute("""
                create table orders (id bigserial primary key, work text, billed boolean default false);
                create index on orders (work, id) where not billed;
                create table charges (id bigint, work text, node text);
                create table accounts as select 0 as balance;
                create table shedlock (name text primary key, lock_until timestamp, locked_at timestamp, locked_by text)""");
        Clerk.WORKS.forEach(
                work -> database.update("insert into orders (work) select ? from generate_series(1, 30000)", work));
        database.execute("analyze orders");
    }

    static String urlOfApplication(int port) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=app&password=app";
    }

    /** When each work of {@code node} committed its first charge, in milliseconds since the epoch. */
    Map<String, Long> firstCommitsOf(String node) {
        return database
                .query(
                        "select work, min(pg_xact_commit_timestamp(xmin)) from charges where node = ? group by work",
                        (row, number) ->
                                Map.entry(row.getString(1), row.getTimestamp(2).getTime()),
                        node)
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** A customer waits for the row of the nightly job. Returns when it got that row, in milliseconds since the epoch. */
    CompletableFuture<Long> visitAccount() {
        JdbcTemplate customer = new JdbcTemplate(new DriverManagerDataSource(urlOfApplication(server.port())));
        return new SimpleAsyncTaskExecutor().submitCompletable(() -> {
            customer.update("update accounts set balance = balance + 1");
            return System.currentTimeMillis();
        });
    }

    int doubleCharges() {
        return database.queryForObject("select count(*) - count(distinct id) from charges", Integer.class);
    }

    /** Counts the orders without a charge that come before a charged one. */
    int skippedOrders() {
        return database.queryForObject(
                "select sum(skipped) from (select max(id) - (select min(id) from orders where work = c.work) + 1 - count(distinct id)"
                        + " as skipped from charges c group by work) works",
                Integer.class);
    }

    @Override
    public void close() {
        connection.close();
        server.close();
    }
}
