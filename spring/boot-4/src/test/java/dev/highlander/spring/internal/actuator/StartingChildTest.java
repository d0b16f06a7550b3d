package dev.highlander.spring.internal.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.lock.Lease;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.info.Info;

/** The info endpoint listed a child as standby that was being started or stopped, or that ignored its kill. */
class StartingChildTest {
    @Test
    void is_running() throws Exception {
        CountDownLatch starts = new CountDownLatch(1);
        CountDownLatch mayStart = new CountDownLatch(1);
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();
        Highlander highlander = Highlander.with(locks).withoutShutdownHook();
        ChildSpec slow = ChildSpec.service("relay", () -> {
            starts.countDown();
            mayStart.await();
            return () -> {};
        });
        try (Singleton relay = highlander.start(slow)) {
            starts.await();
            Info.Builder builder = new Info.Builder();

            new HighlanderInfo(locks, highlander).contribute(builder);
            mayStart.countDown();

            assertThat(builder.build().getDetails())
                    .containsEntry(
                            "highlander",
                            Map.of(
                                    "node",
                                    "node",
                                    "running",
                                    List.of(relay.key().toString()),
                                    "standby",
                                    List.of()));
        }
    }
}
