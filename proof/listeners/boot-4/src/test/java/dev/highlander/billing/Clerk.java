package dev.highlander.billing;

import dev.highlander.Term;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Bills orders as a careless application would: it reads without a lock, writes, calls a partner, and commits. */
final class Clerk {
    /** Each work has its own key and its own orders. */
    static final List<String> WORKS = List.of("loop", "job", "poller");

    /** The key of a job that runs once a day, so a successor takes no connection for it. */
    static final String NIGHTLY = "nightly";

    private static final long PARTNER_MILLIS = 100;

    private final JdbcTemplate database;
    private final TransactionTemplate transaction;
    private volatile CountDownLatch partner = new CountDownLatch(0);

    Clerk(JdbcTemplate database, TransactionTemplate transaction) {
        this.database = database;
        this.transaction = transaction;
    }

    static String nextOrderSql(String work) {
        return "select id from orders where work = '" + work + "' and not billed order by id limit 1";
    }

    void billNext(String work) {
        transaction.executeWithoutResult(any -> bill(work, database.queryForObject(nextOrderSql(work), Long.class)));
    }

    void bill(String work, long order) {
        database.update("insert into charges values (?, ?, current_setting('application_name'))", order, work);
        database.update("update orders set billed = true where id = ?", order);
        callPartner(work);
        Term.current().ifPresent(Term::ensureHeld);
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

    /** Keeps each work inside its next transaction, so that the drill can aim its fault. */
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
