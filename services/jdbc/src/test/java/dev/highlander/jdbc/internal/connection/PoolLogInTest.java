package dev.highlander.jdbc.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import dev.highlander.app.OwnPools;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Highlander logs in as a pool does, and finds the same tables. */
final class PoolLogInTest {
    private static final String URL = "jdbc:h2:mem:login";

    private static Connection admin;

    @BeforeAll
    static void create() throws SQLException {
        admin = DriverManager.getConnection(URL, "app", "secret");
        try (Statement statement = admin.createStatement()) {
            statement.execute("create schema tenant");
        }
    }

    @AfterAll
    static void close() throws SQLException {
        admin.close();
    }

    /** Its user, and the schema where it looks for tables. */
    private static String connect(DataSource pool) throws SQLException {
        try (Connection connection = new DataSourceConnector(pool).open();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select current_user || ' ' || current_schema")) {
            row.next();
            return row.getString(1);
        }
    }

    private static HikariDataSource hikari(HikariDataSource pool) {
        pool.setJdbcUrl(URL);
        pool.setUsername("app");
        pool.setPassword("secret");
        pool.setMaximumPoolSize(1);
        return pool;
    }

    private static org.apache.tomcat.jdbc.pool.DataSource tomcat() {
        var pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setUrl(URL);
        pool.setDriverClassName("org.h2.Driver");
        pool.setUsername("app");
        pool.setPassword("secret");
        pool.setInitialSize(1);
        return pool;
    }

    @Test
    void with_the_password_that_tomcats_pool_hides() throws SQLException {
        assertThat(connect(tomcat())).isEqualTo("APP PUBLIC");
    }

    @Test
    void with_the_credentials_that_a_provider_gives_hikari() throws SQLException {
        try (HikariDataSource pool = hikari(new HikariDataSource())) {
            pool.setUsername(null);
            pool.setPassword(null);
            pool.setCredentialsProvider(() -> Credentials.of("app", "secret"));

            assertThat(connect(pool)).isEqualTo("APP PUBLIC");
        }
    }

    @Test
    void with_the_password_of_a_subclass_that_nobody_else_sees() throws SQLException {
        try (HikariDataSource pool = hikari(OwnPools.withPassword("secret"))) {
            pool.setPassword("another");

            assertThat(connect(pool)).isEqualTo("APP PUBLIC");
        }
    }

    @Test
    void in_the_schema_of_the_pool() throws SQLException {
        try (HikariDataSource pool = hikari(new HikariDataSource())) {
            pool.setSchema("TENANT");

            assertThat(connect(pool)).isEqualTo("APP TENANT");
        }
    }

    @Test
    void in_the_schema_that_the_first_statement_of_the_pool_sets() throws SQLException {
        var tomcat = tomcat();
        tomcat.setInitSQL("set schema tenant");
        try (HikariDataSource hikari = hikari(new HikariDataSource())) {
            hikari.setConnectionInitSql("set schema tenant");

            assertThat(connect(hikari)).isEqualTo("APP TENANT");
            assertThat(connect(tomcat)).isEqualTo("APP TENANT");
        } finally {
            tomcat.close(true);
        }
    }
}
