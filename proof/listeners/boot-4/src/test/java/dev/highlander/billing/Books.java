package dev.highlander.billing;

import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.LocalServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The application's database, which judges the drill. */
final class Books implements AutoCloseable {
    private static final int ORDERS_OF_EACH_WORK = 10_000;

    final LocalServer server;

    private final String url;
    private final SingleConnectionDataSource connection;
    private final JdbcTemplate database;

    Books(Database make) {
        server = make.start();
        url = make.urlOfApplication(server.port());
        connection = new SingleConnectionDataSource(url, true);
        database = new JdbcTemplate(connection);
        List.of(
                        "create table orders (id bigint primary key, work varchar(20), billed boolean default false)",
                        "create index open_orders on orders (work, billed, id)",
                        "create table charges (id bigint, work varchar(20), node varchar(20), written_millis bigint)",
                        "create index charged_orders on charges (id)",
                        "create table accounts (balance int)",
                        "insert into accounts values (0)",
                        "create table shedlock (name varchar(64) primary key, lock_until timestamp(3) null,"
                                + " locked_at timestamp(3) null, locked_by varchar(255))")
                .forEach(database::execute);
        for (String work : Clerk.WORKS) {
            int first = Clerk.WORKS.indexOf(work) * ORDERS_OF_EACH_WORK;
            database.execute(IntStream.range(first, first + ORDERS_OF_EACH_WORK)
                    .mapToObj(id -> "(" + id + ", '" + work + "')")
                    .collect(Collectors.joining(",", "insert into orders (id, work) values ", "")));
        }
        database.execute(make == Database.POSTGRES ? "analyze orders" : "analyze table orders");
    }

    /** When each work of {@code node} wrote its first charge that is committed, in milliseconds since the epoch. */
    Map<String, Long> firstCommitsOf(String node) {
        return database
                .query(
                        "select work, min(written_millis) from charges where node = ? group by work",
                        (row, number) -> Map.entry(row.getString(1), row.getLong(2)),
                        node)
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** A customer waits for the row of the nightly job. Returns when it got that row, in milliseconds since the epoch. */
    CompletableFuture<Long> visitAccount() {
        JdbcTemplate customer = new JdbcTemplate(new DriverManagerDataSource(url));
        return new SimpleAsyncTaskExecutor().submitCompletable(() -> {
            await().atMost(Instance.TIMEOUT)
                    .ignoreExceptionsInstanceOf(DataAccessException.class) // MariaDB waits only 50 s for a row
                    .pollDelay(Duration.ZERO)
                    .until(() -> customer.update("update accounts set balance = balance + 1") == 1);
            return System.currentTimeMillis();
        });
    }

    /** Names the work of each order that has several charges. */
    List<String> doubleCharges() {
        return database.queryForList("select work from charges group by id, work having count(*) > 1", String.class);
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
