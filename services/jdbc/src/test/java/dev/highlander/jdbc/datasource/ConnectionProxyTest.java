package dev.highlander.jdbc.datasource;

import static dev.highlander.jdbc.datasource.TiedConnectionTest.inOneTerm;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.ProxyConnection;
import dev.highlander.embedded.PostgresServer;
import java.io.StringReader;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import javax.sql.PooledConnection;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.core.BaseConnection;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PgConnection;

/** Inside a task, a connection is a proxy. Code that works with the driver's own connection should work there too. */
@Tag("slow")
class ConnectionProxyTest {
    private final PGSimpleDataSource driver = new PGSimpleDataSource();
    private final DataSource database = TermDataSource.of(driver);

    ConnectionProxyTest() {
        driver.setUrl(PostgresServer.shared(18).url());
    }

    @Test
    void a_connection_can_be_cast_to_the_interfaces_of_its_driver() throws Exception {
        inOneTerm(() -> {
            try (Connection connection = database.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("create temporary table copied (n int); listen casts; notify casts");
                String copy = "copy copied from stdin";

                assertThat(((PGConnection) connection).getCopyAPI().copyIn(copy, new StringReader("1\n2\n")))
                        .isEqualTo(2);
                assertThat(new CopyManager((BaseConnection) connection).copyIn(copy, new StringReader("3\n")))
                        .isEqualTo(1);
                assertThat(((PGConnection) statement.getConnection()).getNotifications(120_000))
                        .hasSize(1);
                return null;
            }
        });
    }

    @Test
    void a_class_of_the_driver_needs_unwrap() throws Exception {
        inOneTerm(() -> {
            try (Connection connection = database.getConnection()) {
                assertThat(connection).isNotInstanceOf(PgConnection.class);
                assertThat(connection.isWrapperFor(PgConnection.class)).isTrue();
                assertThat(connection.unwrap(PgConnection.class)).isNotEqualTo(connection);
                return null;
            }
        });
    }

    @Test
    void two_proxies_of_the_same_rows_are_equal() throws Exception {
        inOneTerm(() -> {
            try (Connection connection = database.getConnection();
                    Statement statement = connection.createStatement()) {
                Object rows = statement.executeQuery("select 1");
                assertThat((Object) statement.getResultSet()).isEqualTo(rows).hasSameHashCodeAs(rows);
                return null;
            }
        });
    }

    @Test
    void rows_without_a_fetch_size_can_be_read_and_leave_their_connection_intact() throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(WrappingSource.of(PostgresServer.shared(18).url(), true));
            pool.setMaximumPoolSize(1);
            inOneTerm(() -> {
                try (Connection connection = TermDataSource.of(pool).getConnection();
                        Statement statement = connection.createStatement()) {
                    statement.execute("create temporary table invoices (id serial)");
                    statement.executeUpdate("insert into invoices default values", Statement.RETURN_GENERATED_KEYS);

                    assertThat(statement.getGeneratedKeys().next()).isTrue();
                    return assertThat(connection.isClosed()).isFalse();
                }
            });
        }
    }

    /** Callers follow such methods until they reach the driver. A proxy that returned itself would keep them in that loop. */
    @Test
    void a_pools_own_method_returns_the_connection_of_the_driver() throws Exception {
        DataSource pool = new PGSimpleDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return likeTomcats(driver.getConnection());
            }
        };
        inOneTerm(() -> {
            try (Connection connection = TermDataSource.ofPool(pool).getConnection()) {
                assertThat(((PooledConnection) connection).getConnection()).isInstanceOf(PgConnection.class);
                return null;
            }
        });
    }

    /** Tomcat's pool has such handles before 11.0.30. */
    private static Connection likeTomcats(Connection own) {
        return (Connection) Proxy.newProxyInstance(
                ConnectionProxyTest.class.getClassLoader(),
                new Class<?>[] {Connection.class, PooledConnection.class},
                (_, method, arguments) ->
                        method.getName().equals("getConnection") ? own : method.invoke(own, arguments));
    }

    @Test
    void hikari_evicts_the_connection_that_unwrap_returns() throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(driver);
            pool.setMaximumPoolSize(1);
            DataSource tied = TermDataSource.of(pool);
            inOneTerm(() -> {
                Connection first;
                try (Connection connection = tied.getConnection()) {
                    first = connection.unwrap(Connection.class);
                    pool.evictConnection(connection); // ignored: the limit that the guide names
                }
                try (Connection connection = tied.getConnection()) {
                    assertThat(connection.unwrap(Connection.class)).isSameAs(first);
                    assertThat(connection.isWrapperFor(ProxyConnection.class)).isTrue();
                    pool.evictConnection(connection.unwrap(ProxyConnection.class));
                }
                try (Connection connection = tied.getConnection()) {
                    assertThat(connection.unwrap(Connection.class)).isNotSameAs(first);
                }
                return null;
            });
        }
    }

    @Test
    void a_connection_of_an_ended_term_throws_the_exception_that_its_method_declares() throws Exception {
        try (Connection left = inOneTerm(database::getConnection)) {
            Awaitility.await().atMost(2, TimeUnit.MINUTES).until(left::isClosed);

            assertThatThrownBy(() -> left.setClientInfo("ApplicationName", "late"))
                    .isInstanceOfSatisfying(
                            SQLClientInfoException.class,
                            e -> assertThat(e.getSQLState()).isEqualTo("08003"));
            assertThatThrownBy(() -> ((PGConnection) left).getCopyAPI())
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("is aborted");
        }
    }
}
