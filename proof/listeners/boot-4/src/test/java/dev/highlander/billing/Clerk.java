package dev.highlander.billing;

import dev.highlander.Term;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Bills orders as a careless application would: it reads without a lock, writes, calls a partner, and commits. */
final class Clerk {
    /** A loop without a transaction. It bills an order by a single write, because a fault could come between two. */
    static final String AUTOCOMMIT = "autocommit";

    /** Each work has its own key and its own orders. */
    static final List<String> WORKS = List.of("loop", "job", "poller", "listener", AUTOCOMMIT);

    /** The key of a job that runs once a day, so a successor takes no connection for it. */
    static final String NIGHTLY = "nightly";

    private static final long PARTNER_MILLIS = 100;

    private final JdbcTemplate database;
    private final TransactionTemplate transaction;
    private final String node;
    private volatile CountDownLatch partner = new CountDownLatch(0);

    Clerk(JdbcTemplate database, TransactionTemplate transaction, @Value("${highlander.node}") String node) {
        this.node = node;
        this.database = database;
        this.transaction = transaction;
    }

    static String nextOrderSql(String work) {
        return "select id from orders where work = '" + work + "' and billed = false order by id limit 1";
    }

    void billNext(String work) {
        if (work.equals(AUTOCOMMIT)) {
            billWithoutTransaction();
        } else {
            transaction.executeWithoutResult(
                    any -> bill(work, database.queryForObject(nextOrderSql(work), Long.class)));
        }
    }

    void bill(String work, long order) {
        database.update("update orders set billed = true where id = ?", order);
        charge(work, order);
        callPartner(work);
        Term.current().ifPresent(Term::ensureHeld);
    }

    private void billWithoutTransaction() {
        long order = database.queryForObject(
                "select coalesce(max(id) + 1, (select min(id) from orders where work = ?)) from charges where work = ?",
                Long.class,
                AUTOCOMMIT,
                AUTOCOMMIT);
        callPartner(AUTOCOMMIT);
        Term.current().ifPresent(Term::ensureHeld);
        charge(AUTOCOMMIT, order);
    }

    private void charge(String work, long order) {
        database.update("insert into charges values (?, ?, ?, ?)", order, work, node, System.currentTimeMillis());
    }

    /** Never reaches its commit, so only the end of its session frees its row. */
    void closeTheDay() {
        transaction.executeWithoutResult(any -> {
            database.update("update accounts set balance = 0");
            BillingNode.report(BillingNode.Event.IN_TRANSACTION, NIGHTLY);
            while (true) {
                callPartner(NIGHTLY);
            }
        });
    }

    /** Keeps each work just before its next commit, so that the drill can aim its fault. */
    void stallPartner() {
        partner = new CountDownLatch(1);
    }

    void resumePartner() {
        partner.countDown();
    }

    private void callPartner(String work) {
        try {
            Thread.sleep(PARTNER_MILLIS);
            CountDownLatch answer = partner;
            if (answer.getCount() > 0) {
                BillingNode.report(BillingNode.Event.IN_TRANSACTION, work);
                answer.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
