package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.placement.PlacementMessage;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The reports and actions of a standby while the next holder of a key is chosen. */
class SuccessorOfAKeyTest {
    private final ManualTime time = ManualTime.create();
    private final FakeLocks fake = FakeLocks.withoutLease(time);

    @Test
    void a_node_says_that_it_waits_only_while_it_can_get_the_key() {
        Highlander.with(fake).withoutShutdownHook().start(ChildSpec.service("relay", () -> () -> {}));
        assertThat(answer()).contains(" waits ");

        fake.condition(Condition.refused(new Condition.Problem("QUORUM_DIFFERS", "It differs.", "Change it.")));
        assertThat(answer()).contains(" leaves ", "QUORUM_DIFFERS");

        fake.condition(Condition.connecting(new Condition.Problem("FIRST_WAIT", "It waits.", "Wait.")));
        assertThat(answer()).contains(" leaves ", "FIRST_WAIT");
    }

    @Test
    void a_grant_that_overtakes_the_naming_of_another_node_is_given_back() {
        Singleton job = Highlander.with(fake).withoutShutdownHook().start(ChildSpec.service("job", () -> () -> {}));
        time.runUntilIdle();
        Messages messages = fake.messages().orElseThrow();
        messages.listen(text -> fake.grant(Key.of("job")));

        PlacementMessage next = new PlacementMessage.Next("another", List.of(PlacementMessage.hash("job")));
        PlacementMessage.write(List.of(next)).forEach(messages::send);
        time.runUntilIdle();

        assertThat(job.state()).isEqualTo(State.STANDBY);
        assertThat(fake.holds()).singleElement().matches(FakeLocks.FakeHold::isReleased);
        ((OpenSingleton) job).beginToClose();
        time.runUntilIdle();
    }

    private String answer() {
        time.runUntilIdle();
        Messages messages = fake.messages().orElseThrow();
        List<String> heard = new ArrayList<>();
        var subscription = messages.listen(heard::add);
        messages.send("contenders relay");
        time.runUntilIdle();
        subscription.close();
        return heard.get(heard.size() - 1);
    }
}
