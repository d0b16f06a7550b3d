package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node came while another one had half of the table of locks: when that one is gone, it takes over all of its keys. */
final class RoomForLocksTest {
    private static final int KEYS = 100;

    /** Keeps what it gets. */
    private static final class Keeper extends Nobody {
        private final List<Claim> claims = new ArrayList<>();
        private final Queue<Hold> holds = new ConcurrentLinkedQueue<>();
        private final CountDownLatch all = new CountDownLatch(KEYS);

        Keeper(PostgresLocks locks) {
            for (int i = 0; i < KEYS; i++) {
                claims.add(locks.claim(Key.of("key-" + i), this));
            }
        }

        @Override
        public void granted(Hold hold) {
            holds.add(hold);
            all.countDown();
        }

        void awaitAll() throws InterruptedException {
            assertThat(all.await(Nodes.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .as("all of %s keys but %s", KEYS, all.getCount())
                    .isTrue();
        }

        void giveBack() {
            claims.forEach(Claim::withdraw);
            holds.forEach(Hold::release);
        }
    }

    @Test
    @Tag("thorough")
    void what_another_node_gives_back_is_room_too() throws Exception {
        try (PostgresServer small = PostgresServer.builder()
                        .major(18)
                        .setting("max_locks_per_transaction", "10")
                        .setting("max_connections", "20")
                        .start();
                Nodes nodes = new Nodes(small)) {
            Keeper before = new Keeper(nodes.openSteady("first"));
            before.awaitAll();
            PostgresLocks second = nodes.openSteady("second");
            Nodes.awaitReady(second);
            Keeper after = new Keeper(second);

            before.giveBack();

            after.awaitAll();
            after.giveBack();
        }
    }
}
