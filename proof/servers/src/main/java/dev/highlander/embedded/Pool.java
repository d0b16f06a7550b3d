package dev.highlander.embedded;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.exceptionsorter.PostgreSQLExceptionSorter;
import io.agroal.api.security.AgroalSecurityProvider;
import io.agroal.api.security.NamePrincipal;
import io.agroal.api.security.SimplePassword;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Pools that applications have, each with what it offers for a log-in that changes. */
public enum Pool {
    HIKARI {
        @Override
        public DataSource open(LogIn logIn, Map<String, String> more) {
            HikariDataSource pool = hikari(logIn, more);
            pool.setJdbcUrl(logIn.url);
            return pool;
        }

        @Override
        public void rotate(DataSource pool, LogIn logIn) {
            ((HikariDataSource) pool).getHikariConfigMXBean().setPassword(logIn.password);
        }
    },
    HIKARI_WITH_A_CLASS {
        @Override
        public DataSource open(LogIn logIn, Map<String, String> more) {
            HikariDataSource pool = hikari(logIn, more);
            pool.setDataSourceClassName(PGSimpleDataSource.class.getName());
            pool.addDataSourceProperty("url", logIn.url);
            return pool;
        }

        @Override
        public void rotate(DataSource pool, LogIn logIn) {
            HIKARI.rotate(pool, logIn);
        }
    },
    /** Since version 7. */
    HIKARI_WITH_A_PROVIDER {
        @Override
        public DataSource open(LogIn logIn, Map<String, String> more) throws SQLException {
            HikariDataSource pool = (HikariDataSource) HIKARI.open(logIn, more);
            pool.setUsername(null);
            pool.setPassword(null);
            pool.setCredentialsProvider(() -> Credentials.of(logIn.user, logIn.password));
            return pool;
        }
    },
    TOMCAT {
        @Override
        public DataSource open(LogIn logIn, Map<String, String> more) throws SQLException {
            var pool = new org.apache.tomcat.jdbc.pool.DataSource();
            pool.setUrl(logIn.url);
            pool.setDriverClassName(
                    DriverManager.getDriver(logIn.url).getClass().getName());
            pool.setUsername(logIn.user);
            pool.setPassword(logIn.password);
            pool.setDbProperties(properties(more));
            pool.setInitialSize(0);
            return pool;
        }

        @Override
        public void rotate(DataSource pool, LogIn logIn) {
            ((org.apache.tomcat.jdbc.pool.DataSource) pool).setPassword(logIn.password);
        }
    },
    DBCP {
        @Override
        public DataSource open(LogIn logIn, Map<String, String> more) {
            BasicDataSource pool = new BasicDataSource();
            pool.setUrl(logIn.url);
            pool.setUsername(logIn.user);
            pool.setPassword(logIn.password);
            more.forEach(pool::addConnectionProperty);
            return pool;
        }

        @Override
        public void rotate(DataSource pool, LogIn logIn) {
            ((BasicDataSource) pool).setPassword(logIn.password);
        }
    },
    C3P0 {
        @Override
        public DataSource open(LogIn logIn, Map<String, String> more) {
            ComboPooledDataSource pool = new ComboPooledDataSource();
            pool.setProperties(properties(more));
            pool.setJdbcUrl(logIn.url);
            pool.setUser(logIn.user);
            pool.setPassword(logIn.password);
            pool.setInitialPoolSize(1);
            pool.setMinPoolSize(1);
            pool.setAcquireRetryAttempts(1);
            return pool;
        }

        @Override
        public void rotate(DataSource pool, LogIn logIn) {
            ((ComboPooledDataSource) pool).setPassword(logIn.password);
        }
    },
    /** As Quarkus sets it up: a provider of its own makes the password. */
    AGROAL {
        @Override
        public DataSource open(LogIn logIn, Map<String, String> more) throws SQLException {
            AgroalSecurityProvider provider =
                    part -> part == logIn ? new SimplePassword(logIn.password).asProperties() : null;
            return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                    .connectionPoolConfiguration(pool -> pool.maxSize(1)
                            .exceptionSorter(new PostgreSQLExceptionSorter())
                            .connectionFactoryConfiguration(factory -> {
                                more.forEach(factory::jdbcProperty);
                                return factory.jdbcUrl(logIn.url)
                                        .addSecurityProvider(provider)
                                        .principal(new NamePrincipal(logIn.user))
                                        .credential(logIn);
                            })));
        }
    },
    THE_DRIVERS_OWN {
        @Override
        public DataSource open(LogIn logIn, Map<String, String> more) throws SQLException {
            PGSimpleDataSource source = new PGSimpleDataSource();
            source.setUrl(logIn.url);
            source.setUser(logIn.user);
            source.setPassword(logIn.password);
            for (Map.Entry<String, String> each : more.entrySet()) {
                source.setProperty(each.getKey(), each.getValue());
            }
            return source;
        }

        @Override
        public void rotate(DataSource pool, LogIn logIn) {
            ((PGSimpleDataSource) pool).setPassword(logIn.password);
        }
    };

    /** Where and as whom; the password may change. */
    public static final class LogIn {
        public final String url;
        public final String user;
        public volatile String password;

        public LogIn(String url, String user, String password) {
            this.url = url;
            this.user = user;
            this.password = password;
        }
    }

    /** Makes the pool, with {@code more} for the driver beside the URL. It has no connection yet. */
    public abstract DataSource open(LogIn logIn, Map<String, String> more) throws SQLException;

    /** Tells the pool of the new password, if it does not ask. */
    public void rotate(DataSource pool, LogIn logIn) {}

    private static HikariDataSource hikari(LogIn logIn, Map<String, String> more) {
        HikariDataSource pool = new HikariDataSource();
        pool.setUsername(logIn.user);
        pool.setPassword(logIn.password);
        more.forEach(pool::addDataSourceProperty);
        pool.setMaximumPoolSize(1);
        pool.setInitializationFailTimeout(0);
        return pool;
    }

    private static Properties properties(Map<String, String> more) {
        Properties all = new Properties();
        all.putAll(more);
        return all;
    }
}
