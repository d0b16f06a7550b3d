package dev.highlander.databasework;

import com.mchange.v2.c3p0.AbstractConnectionCustomizer;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Properties;
import java.util.logging.Logger;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.commons.dbcp2.DriverConnectionFactory;
import org.apache.tomcat.jdbc.pool.ConnectionPool;
import org.apache.tomcat.jdbc.pool.JdbcInterceptor;
import org.apache.tomcat.jdbc.pool.PooledConnection;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The ways in which an application chooses a tenant's schema by a thread-local value. The pools create these hooks by their names. */
public final class Tenants {
    static final ThreadLocal<String> CURRENT = ThreadLocal.withInitial(() -> "public");

    private Tenants() {}

    private static Connection routedNow(Connection connection) throws SQLException {
        connection.setSchema(CURRENT.get());
        return connection;
    }

    /** Routes when a statement is executed, as a driver for shards does. */
    private static Connection routing(Connection real) {
        return intercepted(Connection.class, real, call -> {
            Object result = call.proceed();
            return result instanceof PreparedStatement statement ? routing(statement, real) : result;
        });
    }

    private static PreparedStatement routing(PreparedStatement statement, Connection real) {
        return intercepted(PreparedStatement.class, statement, call -> {
            if (call.getMethod().getName().startsWith("execute")) {
                routedNow(real);
            }
            return call.proceed();
        });
    }

    private static <T> T intercepted(Class<T> type, T target, MethodInterceptor advice) {
        ProxyFactory proxy = new ProxyFactory(type, advice);
        proxy.setTarget(target);
        return type.cast(proxy.getProxy());
    }

    public static class HikariSubclass extends HikariDataSource {
        @Override
        public Connection getConnection() throws SQLException {
            return routedNow(super.getConnection());
        }
    }

    public static class DbcpFactory extends DriverConnectionFactory {
        public DbcpFactory(Driver driver, String url, Properties properties) {
            super(driver, url, properties);
        }

        @Override
        public Connection createConnection() throws SQLException {
            Connection real = super.createConnection();
            return intercepted(Connection.class, real, call -> {
                if (call.getMethod().getName().equals("isValid")) { // DBCP calls this at each borrow
                    routedNow(real);
                }
                return call.proceed();
            });
        }
    }

    public static class TomcatInterceptor extends JdbcInterceptor {
        @Override
        public void reset(ConnectionPool pool, PooledConnection borrowed) {
            try {
                if (borrowed != null) {
                    routedNow(borrowed.getConnection());
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    public static class C3p0Customizer extends AbstractConnectionCustomizer {
        @Override
        public void onCheckOut(Connection connection, String pool) throws SQLException {
            routedNow(connection);
        }
    }

    static class RoutingDataSource extends DelegatingDataSource {
        RoutingDataSource(String url) {
            super(new DriverManagerDataSource(url));
        }

        @Override
        public Connection getConnection() throws SQLException {
            return routing(super.getConnection());
        }
    }

    public static class RoutingDriver implements Driver {
        static final String PREFIX = "jdbc:tenants:";

        @Override
        public Connection connect(String url, Properties properties) throws SQLException {
            return acceptsURL(url)
                    ? routing(DriverManager.getConnection(url.replace(PREFIX, "jdbc:"), properties))
                    : null;
        }

        @Override
        public boolean acceptsURL(String url) {
            return url.startsWith(PREFIX);
        }

        @Override
        public DriverPropertyInfo[] getPropertyInfo(String url, Properties properties) {
            return new DriverPropertyInfo[0];
        }

        @Override
        public int getMajorVersion() {
            return 1;
        }

        @Override
        public int getMinorVersion() {
            return 0;
        }

        @Override
        public boolean jdbcCompliant() {
            return false;
        }

        @Override
        public Logger getParentLogger() throws SQLFeatureNotSupportedException {
            throw new SQLFeatureNotSupportedException();
        }
    }
}
