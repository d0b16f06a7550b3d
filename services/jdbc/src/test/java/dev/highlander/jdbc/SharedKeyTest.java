package dev.highlander.jdbc;

import dev.highlander.Highlander;
import dev.highlander.lock.Key;
import dev.highlander.supervisor.ChildSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
final class SharedKeyTest {
    private static JdbcLocks open(String application) {
        return JdbcLocks.builder()
                .url("jdbc:h2:mem:shared-key;DB_CLOSE_DELAY=-1")
                .application(application)
                .connect();
    }

    @Test
    void two_applications_with_one_key_both_report_it() {
        try (JdbcLocks orders = open("orders");
                JdbcLocks billing = open("billing");
                Highlander first = Highlander.with(orders).withoutShutdownHook();
                Highlander second = Highlander.with(billing).withoutShutdownHook()) {
            ChildSpec idle = ChildSpec.service("idle", () -> () -> {});
            first.start(Key.of("jobs"), idle);
            second.start(Key.of("jobs"), idle);

            Nodes.awaitProblem(orders, "SHARED_KEY");
            Nodes.awaitProblem(billing, "SHARED_KEY");
        }
    }
}
