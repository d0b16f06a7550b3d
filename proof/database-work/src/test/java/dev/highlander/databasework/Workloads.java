package dev.highlander.databasework;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.OneToMany;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionTemplate;

/** The kinds of database work that the benchmark measures. */
final class Workloads {
    static final String TABLES = """
            create unlogged table item as
                select g id, g amount, g % 7 kind, 'name ' || g as name, 'new' state from generate_series(1, 50000) g;
            create unlogged table line as select g id, g / 3 item_id from generate_series(3, 3000) g;
            alter table item add primary key (id);
            create index on line (item_id);
            analyze""";

    static final String TABLE_ON_MYSQL = """
            create table item (primary key (id)) as
                with recursive n (g) as (select 1 union all select g + 1 from n where g < 250)
                select (a.g - 1) * 250 + b.g id, b.g amount, b.g % 7 kind, concat('name ', b.g) name, 'new' state
                from n a, n b where a.g <= 200""";

    /** The {@code round} gets the number of {@code items} that it has to handle, such as queries or rows. */
    record Workload(String name, int items, IntConsumer round) {
        Workload withItems(int count) {
            return new Workload(name, count, round);
        }

        /** Runs one round, and returns the microseconds per item. */
        double run() {
            long began = System.nanoTime();
            round.accept(items);
            return (System.nanoTime() - began) / 1e3 / items;
        }
    }

    @Entity(name = "Item")
    static class Item {
        @Id
        int id;

        int amount;
        int kind;
        String name;
        String state;

        @OneToMany
        @JoinColumn(name = "item_id")
        List<Line> lines;
    }

    @Entity(name = "Line")
    static class Line {
        @Id
        int id;
    }

    private final JdbcTemplate sql;
    private final JdbcTemplate streaming;
    private final EntityManager entities;
    private final TransactionTemplate transaction;

    /** Uses each value that is read, so that the compiler can't drop the read. */
    long checksum;

    Workloads(ApplicationContext application) {
        sql = application.getBean(JdbcTemplate.class);
        streaming = new JdbcTemplate(application.getBean(DataSource.class));
        streaming.setFetchSize(1000);
        entities =
                SharedEntityManagerCreator.createSharedEntityManager(application.getBean(EntityManagerFactory.class));
        transaction = application.getBean(TransactionTemplate.class);
    }

    /** Each item of these borrows a connection. Their rounds are short, because the median needs many turns on a noisy machine. */
    List<Workload> brief() {
        return List.of(
                repeated("a query", 20, this::query),
                repeated("an autocommit write", 20, this::write),
                repeated("a JPA transaction", 10, this::update));
    }

    List<Workload> all() {
        List<Workload> all = new ArrayList<>(brief());
        all.add(inTransaction("a lazy load", 200, this::loadLazily));
        all.add(inTransaction("a row of a streamed scan", 50_000, this::scan));
        all.add(new Workload("a row of a batch", 1000, this::updateInBatch));
        return all;
    }

    private Workload inTransaction(String name, int items, IntConsumer round) {
        return new Workload(name, items, count -> transaction.executeWithoutResult(status -> round.accept(count)));
    }

    static Workload borrows(DataSource pool) {
        return repeated("an unrelated thread's borrow", 200, any -> {
            try {
                pool.getConnection().close();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    static Workload roundTrips(Statement ofMySql) {
        return repeated("a round trip", 20, _ -> {
            try {
                ofMySql.execute("do 0");
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static Workload repeated(String name, int items, IntConsumer item) {
        return new Workload(
                name, items, count -> IntStream.rangeClosed(1, count).forEach(item));
    }

    private void query(int id) {
        checksum += sql.queryForObject("select amount from item where id = ?", Integer.class, id);
    }

    private void write(int id) {
        checksum += sql.update("update item set amount = amount + 1 where id = ?", id);
    }

    private void update(int id) {
        transaction.executeWithoutResult(status -> entities.find(Item.class, id).amount++);
    }

    private void loadLazily(int items) {
        for (Item item : entities.createQuery("from Item where id <= " + items, Item.class)
                .getResultList()) {
            checksum += item.lines.size();
        }
    }

    private void scan(int rows) {
        streaming.query("select * from item limit " + rows, (RowCallbackHandler) row -> {
            checksum += row.getInt(1) + row.getInt(2) + row.getInt(3);
            checksum += row.getString(4).length() + row.getString(5).length();
        });
    }

    private void updateInBatch(int rows) {
        sql.batchUpdate(
                "update item set state = ? where id = ?",
                IntStream.range(1000, 1000 + rows)
                        .mapToObj(id -> new Object[] {"old", id})
                        .toList());
    }
}
