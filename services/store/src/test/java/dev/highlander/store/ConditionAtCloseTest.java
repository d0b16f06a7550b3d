package dev.highlander.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.store.memory.MemoryStore;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreService;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An orderly end must not report an unconfirmed heartbeat, or cron would send a mail after each healthy night. */
@Tag("slow")
class ConditionAtCloseTest {
    @Test
    void a_node_that_closes_has_no_problem() throws InterruptedException {
        StoreService service = new StoreService(Namespace.DEFAULT) {
            @Override
            protected Store store(Duration limit) {
                return new MemoryStore();
            }
        };
        BlockingQueue<Condition> conditions = new LinkedBlockingQueue<>();
        try (Locks locks = service.open(Node.named("a"), Lease.of(Duration.ofSeconds(30)))) {
            var _ = locks.listen(conditions::add);
            while (locks.condition().phase() != Condition.Phase.READY) {
                conditions.take();
            }
        }

        assertThat(conditions).isNotEmpty().allMatch(each -> each.problem().isEmpty());
    }
}
