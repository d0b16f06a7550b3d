package dev.highlander.twins;

import dev.highlander.twins.Event.Kind;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Bills orders in the way of each {@link Work}. It knows nothing of Highlander. */
final class Clerk {
    static final int ORDERS_PER_RUN = 2;
    private static final int MAX_TRIES = 3;

    @Entity
    @Table(name = "orders_jpa")
    static class Purchase {
        @Id
        long id;

        boolean billed;
    }

    @Entity
    @Table(name = "charges_jpa")
    static class Charge {
        @Id
        long id;
    }

    private final Aim aim;
    private final Dialect dialect;
    private final JdbcTemplate database;
    private final TransactionTemplate transaction;
    private final EntityManager entities;
    private final TransactionTemplate jpaTransaction;
    private final AtomicLong orderToRetry = new AtomicLong();

    Clerk(Aim aim, Setup setup, JdbcTemplate database, TransactionTemplate transaction, EntityManagerFactory jpa) {
        this.aim = aim;
        this.dialect = setup.dialect();
        this.database = database;
        this.transaction = transaction;
        this.entities = SharedEntityManagerCreator.createSharedEntityManager(jpa);
        this.jpaTransaction = new TransactionTemplate(new JpaTransactionManager(jpa));
    }

    void loop(Work work) {
        while (pause()) {
            run(work);
        }
    }

    /** Goes on after an exception. The fault meets the first order, so the same run always has one left. */
    void run(Work work) {
        for (int i = 0; i < ORDERS_PER_RUN && pause(); i++) {
            try {
                Event.print(Kind.BILLED, work, billNext(work, i == 0 && aim.picks(work)));
            } catch (RuntimeException e) {
                Event.print(Kind.FAILED, work, NestedExceptionUtils.getMostSpecificCause(e));
            }
        }
    }

    /** Bills in the caller's transaction, and catches nothing. */
    void billInTransaction(Work work, long order) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                Event.print(status == STATUS_COMMITTED ? Kind.BILLED : Kind.FAILED, work, order);
            }
        });
        bill(work, order, aim.picks(work));
    }

    long nextOrder(Work work) {
        String sql = "select id from " + work.orders() + " where not billed order by id limit 1";
        return database.queryForObject(sql + (work.locksItsOrder() ? " for update" : ""), Long.class);
    }

    private long billNext(Work work, boolean meetsFault) {
        return switch (work) {
            case JPA -> jpaTransaction.execute(any -> billEntity(meetsFault));
            case TIME_LIMIT -> billWithRetries(work, meetsFault);
            case AUTOCOMMIT, REPORT ->
                database.execute((Connection connection) -> append(connection, work, meetsFault));
            case EAGER -> appendAfterOutage(work, meetsFault);
            case RETRY -> {
                if (orderToRetry.get() == 0) { // another instance may have billed before
                    orderToRetry.set(firstUncharged(database, work));
                }
                database.update(insertCharge(work, orderToRetry.get(), meetsFault));
                yield orderToRetry.getAndIncrement();
            }
            default -> commitNext(work, meetsFault);
        };
    }

    private long commitNext(Work work, boolean meetsFault) {
        return transaction.execute(any -> bill(work, nextOrder(work), meetsFault));
    }

    private long bill(Work work, long order, boolean meetsFault) {
        database.update(insertCharge(work, order, meetsFault));
        database.update("update " + work.orders() + " set billed = true where id = ?", order);
        hold(work, meetsFault);
        return order;
    }

    private long billWithRetries(Work work, boolean meetsFault) {
        for (int tries = 1; ; tries++) {
            try {
                return commitNext(work, meetsFault && tries == 1);
            } catch (RuntimeException e) {
                if (tries == MAX_TRIES || !pause()) {
                    throw e;
                }
            }
        }
    }

    private long billEntity(boolean meetsFault) {
        Purchase order = entities.find(Purchase.class, nextOrder(Work.JPA));
        order.billed = true;
        Charge charge = new Charge();
        charge.id = order.id;
        entities.persist(charge);
        entities.flush();
        hold(Work.JPA, meetsFault);
        return order.id;
    }

    /** Keeps its connection, so that the fault meets the write and not a borrow. */
    private long append(Connection connection, Work work, boolean meetsFault) {
        var session = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
        long order = firstUncharged(session, work);
        hold(work, meetsFault);
        session.update(insertCharge(work, order, meetsFault));
        return order;
    }

    /** Sits the fault out, and sends a statement of 3 s as soon as the pool has a connection. The node may still be disconnected then. */
    private long appendAfterOutage(Work work, boolean meetsFault) {
        if (!meetsFault) {
            return database.execute((Connection connection) -> append(connection, work, false));
        }
        long order = firstUncharged(database, work);
        database.execute((Connection connection) -> {
            hold(work, true);
            try (Statement statement = connection.createStatement()) {
                return statement.execute("select 1");
            } catch (SQLException outage) {
                return false;
            }
        });
        while (true) {
            try {
                database.update(insertCharge(work, order, false) + " from (select " + dialect.sleep(3) + " as x) slow");
                return order;
            } catch (CannotGetJdbcConnectionException e) {
                if (!pause(20)) {
                    throw e;
                }
            }
        }
    }

    private static long firstUncharged(JdbcTemplate session, Work work) {
        return session.queryForObject("select coalesce(max(id), 0) + 1 from " + work.charges(), Long.class);
    }

    private String insertCharge(Work work, long order, boolean meetsFault) {
        String slowly =
                meetsFault && work.gate != null ? " from (select " + dialect.pass(work.gate) + " as x) gate" : "";
        return "insert into " + work.charges() + " select " + order + slowly;
    }

    private void hold(Work work, boolean meetsFault) {
        if (meetsFault && work.gate == null) {
            aim.awaitFault(work);
        }
    }

    private static boolean pause() {
        return pause(1000);
    }

    /** Returns false if the work is to stop. */
    private static boolean pause(long millis) {
        try {
            Thread.sleep(millis);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
