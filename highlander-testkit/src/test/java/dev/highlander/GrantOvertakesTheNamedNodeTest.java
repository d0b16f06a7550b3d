package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.hint.PlacementMessage;
import dev.highlander.internal.singleton.OpenSingleton;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A busy node is granted a key before it has read the earlier message that names another node for that key. */
class GrantOvertakesTheNamedNodeTest {
    private static final Key KEY = Key.of("job");

    @Test
    void the_key_is_given_back_without_a_start() {
        ManualTime time = ManualTime.create();
        FakeLocks locks = FakeLocks.withoutLease(time);
        Singleton job = Highlander.with(locks).withoutShutdownHook().start(ChildSpec.service("job", () -> () -> {}));
        time.runUntilIdle();
        Messages messages = locks.messages().orElseThrow();
        messages.listen(text -> locks.grant(KEY));

        PlacementMessage next = new PlacementMessage.Next("another", List.of(PlacementMessage.hash("job")));
        PlacementMessage.write(List.of(next)).forEach(messages::send);
        time.runUntilIdle();

        assertThat(job.state()).isEqualTo(State.STANDBY);
        assertThat(locks.holds()).singleElement().matches(FakeLocks.FakeHold::isReleased);
        ((OpenSingleton) job).beginToClose();
        time.runUntilIdle();
    }
}
