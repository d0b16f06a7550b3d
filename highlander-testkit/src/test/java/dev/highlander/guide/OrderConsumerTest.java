package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.lock.Key;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.HighlanderTest;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

@HighlanderTest
class OrderConsumerTest {
    @Test
    void runs_until_its_key_leaves(Highlander highlander, FakeLocks locks, ManualTime time) {
        List<String> calls = new CopyOnWriteArrayList<>();
        Singleton orders =
                highlander.start(ChildSpec.component("orders", () -> calls.add("start"), () -> calls.add("stop")));
        time.runUntil(orders::isRunning);

        time.advance(Duration.ofHours(3));
        assertThat(calls).containsExactly("start");

        locks.giveToOther(Key.of("orders"), "node-b");
        time.runUntil(() -> orders.state() == State.STANDBY);
        assertThat(calls).containsExactly("start", "stop");
    }
}
