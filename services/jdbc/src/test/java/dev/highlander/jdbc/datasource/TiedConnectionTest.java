package dev.highlander.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.connection.PublicUrl;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGStatement;
import org.postgresql.ds.PGSimpleDataSource;

/** A term owns only its task's connections, and they work as the driver's own do. */
@Tag("slow")
class TiedConnectionTest {
    private final PGSimpleDataSource driver = new PGSimpleDataSource();
    private final DataSource database = TermDataSource.of(driver);

    TiedConnectionTest() {
        driver.setUrl(PostgresServer.shared(18).url());
    }

    @Test
    void statements_and_rows_lead_back_to_it_and_keep_the_interfaces_of_their_driver() throws Exception {
        inOneTerm(() -> {
            try (Connection connection = database.getConnection();
                    PreparedStatement statement = connection.prepareStatement("select generate_series(1, ?)")) {
                connection.setAutoCommit(false);
                statement.setInt(1, 5);
                statement.setFetchSize(2);
                ResultSet rows = statement.executeQuery();
                int sum = 0;
                while (rows.next()) {
                    sum += rows.getInt(1);
                }
                assertThat(sum).isEqualTo(15);
                assertThat(rows.getStatement()).isSameAs(statement);
                assertThat(statement).isInstanceOf(PGStatement.class);
                assertThat(statement.getConnection()).isSameAs(connection);
                assertThat(connection.getMetaData().getConnection()).isSameAs(connection);
                assertThatThrownBy(() -> connection.createStatement().execute("select 1 / 0"))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getSQLState()).isEqualTo("22012"));
                return null;
            }
        });
    }

    @Test
    void an_interrupt_neither_fails_a_statement_nor_gets_lost() throws Exception {
        assertThat(inOneTerm(() -> {
                    try (Connection connection = database.getConnection()) {
                        Thread.currentThread().interrupt();
                        connection.createStatement().execute("select pg_sleep(0.05)");
                    }
                    return Thread.interrupted();
                }))
                .isTrue();
    }

    /** A pool may open connections on the thread that asks it, but they outlive that thread's term. */
    @Test
    void the_connections_that_a_pool_opens_by_another_term_data_source_belong_to_no_term() throws Exception {
        var pool = new org.apache.tomcat.jdbc.pool.DataSource() {};
        pool.setDataSource(database);
        pool.setInitialSize(2);
        pool.setMinIdle(2);
        try {
            Connection left = inOneTerm(() -> {
                TermDataSource.of(pool).getConnection().close();
                return TermDataSource.of(database).getConnection();
            });

            Awaitility.await().atMost(2, TimeUnit.MINUTES).until(left::isClosed); // the others would be cut by now
            try (Connection one = pool.getConnection();
                    Connection other = pool.getConnection()) {
                assertThat(one.isValid(60)).isTrue();
                assertThat(other.isValid(60)).isTrue();
            }
            left.close();
        } finally {
            pool.close();
        }
    }

    @Test
    void the_url_of_a_pool_is_that_of_the_locks_whatever_its_parameters_and_default_ports() {
        String locks = "jdbc:postgresql://a:5432,b:5432/app";

        assertThat(List.of("a,b/app?password=x", "a:5432,b/app", "b/app", "a,b:54321/app", "a,b/other"))
                .filteredOn(pool -> PublicUrl.isSame(locks, "jdbc:postgresql://" + pool))
                .containsExactly("a,b/app?password=x", "a:5432,b/app");
    }

    @Test
    @Tag("thorough")
    void a_stopped_run_may_clean_up_and_then_loses_its_connections() throws Exception {
        try (FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();
                Highlander node = Highlander.with(locks)) {
            FutureTask<Void> task = new FutureTask<>(() -> {
                try (Connection kept = database.getConnection()) {
                    new Thread(new FutureTask<>(() -> node.request(Request.stop("invoices")))).start();
                    assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
                    kept.createStatement().execute("select 'clean up'");

                    Awaitility.await().atMost(30, TimeUnit.SECONDS).until(kept::isClosed);
                    assertThatThrownBy(() -> kept.createStatement().execute("select 'go on'"))
                            .hasFieldOrPropertyWithValue("SQLState", "08003");
                    assertThatThrownBy(database::getConnection).hasFieldOrPropertyWithValue("SQLState", "08003");
                }
                return null;
            });
            node.schedule("invoices", Schedule.oncePerTerm(), run -> task.run());
            task.get(2, TimeUnit.MINUTES);
        }
    }

    static <T> T inOneTerm(Callable<T> work) throws Exception {
        FutureTask<T> result = new FutureTask<>(work);
        try (FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic()) {
            Singleton singleton = Highlander.with(locks).run("tied", term -> {
                result.run();
                new CountDownLatch(1).await();
            });
            try {
                return result.get(2, TimeUnit.MINUTES);
            } finally {
                singleton.close();
            }
        }
    }
}
