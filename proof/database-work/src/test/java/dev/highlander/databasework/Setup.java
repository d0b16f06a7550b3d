package dev.highlander.databasework;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.jdbc.datasource.TermDataSource;
import java.beans.PropertyVetoException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;

/** A pool with the code inside or below it. {@code effect} is what that code does with thread-local values. */
record Setup(String name, Effect effect, DataSource pool) {
    enum Effect {
        NONE,
        ROUTES,
        TRACES,
        LOGS
    }

    private enum Below {
        POSTGRES("jdbc:", "org.postgresql.Driver", Effect.NONE),
        ROUTING_DRIVER(Tenants.RoutingDriver.PREFIX, Tenants.RoutingDriver.class.getName(), Effect.ROUTES),
        P6SPY("jdbc:p6spy:", "com.p6spy.engine.spy.P6SpyDriver", Effect.LOGS),
        LOG4JDBC("jdbc:log4jdbc:", "net.sf.log4jdbc.sql.jdbcapi.DriverSpy", Effect.LOGS),
        /** Only the registered driver gets the SDK, and most pools would create another if they had its name. */
        OPEN_TELEMETRY("jdbc:otel:", null, Effect.TRACES);

        final String prefix;
        final String driver;
        final Effect effect;

        Below(String prefix, String driver, Effect effect) {
            this.prefix = prefix;
            this.driver = driver;
            this.effect = effect;
        }
    }

    static List<Setup> all(String postgres) throws PropertyVetoException {
        List<Setup> all = new ArrayList<>(withHooks(postgres, Below.POSTGRES.driver));
        for (Below below : Below.values()) {
            String url = postgres.replace("jdbc:", below.prefix);
            all.add(new Setup(
                    "HikariCP over " + below, below.effect, hikari(new HikariDataSource(), url, below.driver)));
            all.add(new Setup("DBCP over " + below, below.effect, dbcp(url, below.driver)));
            all.add(new Setup("Tomcat over " + below, below.effect, tomcat(url, below.driver)));
            all.add(new Setup("c3p0 over " + below, below.effect, c3p0(url, below.driver)));
        }
        HikariDataSource hikari = new HikariDataSource();
        hikari.setMaximumPoolSize(1);
        hikari.setDataSource(new Tenants.RoutingDataSource(postgres));
        all.add(new Setup("HikariCP over a routing data source", Effect.ROUTES, hikari));
        return all;
    }

    private static List<Setup> withHooks(String url, String driver) throws PropertyVetoException {
        var dbcp = dbcp(url, driver);
        dbcp.setConnectionFactoryClassName(Tenants.DbcpFactory.class.getName());
        var tomcat = tomcat(url, driver);
        tomcat.setJdbcInterceptors(Tenants.TomcatInterceptor.class.getName());
        var c3p0 = c3p0(url, driver);
        c3p0.setConnectionCustomizerClassName(Tenants.C3p0Customizer.class.getName());
        return List.of(
                new Setup("a subclass of HikariCP", Effect.ROUTES, hikari(new Tenants.HikariSubclass(), url, driver)),
                new Setup("DBCP with a connection factory", Effect.ROUTES, dbcp),
                new Setup("Tomcat with an interceptor", Effect.ROUTES, tomcat),
                new Setup("c3p0 with a customizer", Effect.ROUTES, c3p0));
    }

    private static HikariDataSource hikari(HikariDataSource pool, String url, String driver) {
        pool.setJdbcUrl(url);
        if (driver != null) {
            pool.setDriverClassName(driver);
        }
        pool.setMaximumPoolSize(1);
        return pool;
    }

    private static BasicDataSource dbcp(String url, String driver) {
        BasicDataSource pool = new BasicDataSource();
        pool.setUrl(url);
        pool.setDriverClassName(driver);
        return pool;
    }

    private static org.apache.tomcat.jdbc.pool.DataSource tomcat(String url, String driver) {
        var pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setUrl(url);
        pool.setDriverClassName(driver);
        pool.setInitialSize(1);
        return pool;
    }

    private static ComboPooledDataSource c3p0(String url, String driver) throws PropertyVetoException {
        ComboPooledDataSource pool = new ComboPooledDataSource();
        pool.setJdbcUrl(url);
        pool.setDriverClass(driver);
        pool.setForceUseNamedDriverClass(driver != null);
        pool.setMaxPoolSize(3);
        return pool;
    }

    /** The class of c3p0 is final, so an application wraps it itself. */
    DataSource bean() {
        return pool instanceof ComboPooledDataSource ? TermDataSource.of(pool) : pool;
    }

    void close() throws Exception {
        if (pool instanceof org.apache.tomcat.jdbc.pool.DataSource tomcat) {
            tomcat.close();
        } else {
            ((AutoCloseable) pool).close();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
