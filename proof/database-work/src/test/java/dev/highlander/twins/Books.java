package dev.highlander.twins;

import dev.highlander.twins.Work.Gate;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The drill's session in the database of one twin. */
final class Books {
    private final Dialect dialect;
    private final JdbcTemplate database;

    Books(Dialect dialect, String url) {
        this.dialect = dialect;
        this.database = new JdbcTemplate(new SingleConnectionDataSource(url, true));
    }

    /** Creates the orders, and closes the gates. */
    void prepare() {
        for (Work work : Work.values()) {
            database.execute("create table " + work.charges() + " (id bigint)");
            database.execute("create table " + work.orders() + " (id bigint primary key, billed boolean)");
            database.execute("insert into " + work.orders() + " select seq, false from " + dialect.numbers());
        }
        if (dialect == Dialect.POSTGRES) {
            database.execute("grant all on all tables in schema public to app");
        }
        for (Gate gate : Gate.values()) {
            database.execute("select " + dialect.close(gate));
        }
    }

    void open(Gate gate) {
        database.execute("select " + dialect.open(gate));
    }

    long statementsAtGates() {
        return count(dialect.countStatementsAtGates());
    }

    long doubleRows(Work work) {
        return count("select count(*) - count(distinct id) from " + work.charges());
    }

    /** Counts the orders without a charge, up to the last one that the application believes to have billed. */
    long missingRows(Work work, long lastOrder) {
        return lastOrder - count("select count(distinct id) from " + work.charges() + " where id <= " + lastOrder);
    }

    private long count(String sql) {
        return database.queryForObject(sql, Long.class);
    }
}
