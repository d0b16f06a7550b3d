package dev.highlander.sample;

import dev.highlander.Term;
import dev.highlander.spring.ClusterSingleton;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** A loop whose steps are transactions. Not a component, so that no other test runs it. */
// guide
class OrderRelay {
    private final TransactionTemplate transactions;
    private final JdbcTemplate database;

    OrderRelay(TransactionTemplate transactions, JdbcTemplate database) {
        this.transactions = transactions;
        this.database = database;
    }

    @ClusterSingleton("order-relay")
    void loop(Term term) throws InterruptedException {
        while (true) {
            transactions.executeWithoutResult(transaction -> step(term));
            Thread.sleep(1000);
        }
    }

    private void step(Term term) {
        term.ensureHeld();
        database.update("insert into sent (node, token) values (?, ?)", term.node(), term.token());
    }
}
// end
