package dev.highlander.jdbc.twin;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.internal.singleton.TermFence.Mode;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.jdbc.internal.loan.KnownPool;
import dev.highlander.jdbc.internal.loan.Lender;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;

/** A server, and a pool with one connection, so that each borrower gets the session of the previous one. */
record Setup(Server server, Pool pool, boolean autoCommit) {
    enum Pool {
        /** All borrowers of Spring Boot's own pool pass Highlander, so the marks may stay on a session. */
        HIKARI_OF_BOOT,
        HIKARI,
        TOMCAT,
        DBCP,
        /** It can't turn auto-commit off for its borrowers. */
        C3P0
    }

    /** A pool as a singleton and a web request see it. */
    record Source(Callable<Connection> forWork, Callable<Connection> forRequest, AutoCloseable pool) {}

    Source plain(String url) throws SQLException {
        DataSource source = open(url);
        return new Source(source::getConnection, source::getConnection, closerOf(source));
    }

    Source fenced(String url) throws SQLException {
        DataSource source = open(url);
        if (pool != Pool.HIKARI_OF_BOOT) {
            return new Source(TermDataSource.of(source)::getConnection, source::getConnection, closerOf(source));
        }
        Lender lender = new Lender(source, KnownPool.HIKARI, false, Mode.DEFAULT, true);
        Callable<Connection> borrow = () -> lender.lend(source::getConnection);
        return new Source(borrow, borrow, closerOf(source));
    }

    private DataSource open(String url) throws SQLException {
        return switch (pool) {
            case HIKARI_OF_BOOT, HIKARI -> {
                HikariDataSource hikari = new HikariDataSource();
                hikari.setJdbcUrl(url);
                hikari.setMaximumPoolSize(1);
                hikari.setAutoCommit(autoCommit);
                yield hikari;
            }
            case TOMCAT -> {
                var tomcat = new org.apache.tomcat.jdbc.pool.DataSource();
                tomcat.setUrl(url);
                tomcat.setDriverClassName(
                        DriverManager.getDriver(url).getClass().getName());
                tomcat.setInitialSize(1);
                tomcat.setMinIdle(1);
                tomcat.setMaxIdle(1);
                tomcat.setMaxActive(1);
                tomcat.setDefaultAutoCommit(autoCommit);
                tomcat.setJdbcInterceptors("StatementFinalizer"); // or an unfinished stream blocks plain code too
                yield tomcat;
            }
            case DBCP -> {
                BasicDataSource dbcp = new BasicDataSource();
                dbcp.setUrl(url);
                dbcp.setMaxTotal(1);
                dbcp.setDefaultAutoCommit(autoCommit);
                yield dbcp;
            }
            case C3P0 -> {
                ComboPooledDataSource c3p0 = new ComboPooledDataSource();
                c3p0.setJdbcUrl(url);
                c3p0.setInitialPoolSize(1);
                c3p0.setMinPoolSize(1);
                c3p0.setMaxPoolSize(1);
                yield c3p0;
            }
        };
    }

    private static AutoCloseable closerOf(DataSource source) {
        return source instanceof org.apache.tomcat.jdbc.pool.DataSource tomcat
                ? () -> tomcat.close(true)
                : (AutoCloseable) source;
    }

    @Override
    public String toString() {
        return server + ", " + pool + ", auto-commit " + (autoCommit ? "on" : "off");
    }
}
