package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.stack.Protocol;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SecondClusterCheckTest {
    private static final Duration HEAL = Loopback.FAST.heal();

    private final Address self = UUID.randomUUID();
    private final Address other = UUID.randomUUID();
    private final List<Problem> alarms = new ArrayList<>();
    private long now;
    private final SecondClusterCheck outsiders = new SecondClusterCheck(Loopback.FAST, () -> now, alarms::add);

    /** Stands for the protocols below and above. */
    private static final class End extends Protocol {
        @Override
        public Object down(Event event) {
            return null;
        }

        @Override
        public Object up(Message message) {
            return null;
        }
    }

    @BeforeEach
    void join() {
        outsiders.setDownProtocol(new End());
        outsiders.setUpProtocol(new End());
        view(1, self);
    }

    private void view(int number, Address... members) {
        outsiders.down(new Event(Event.VIEW_CHANGE, View.create(self, number, members)));
    }

    private void hear(int times) {
        for (int i = 0; i < times; i++) {
            now += HEAL.toNanos();
            outsiders.up(new EmptyMessage(self).setSrc(other));
        }
    }

    @Test
    void who_is_heard_for_longer_than_a_heal_takes_is_named() {
        hear(3);
        assertThat(alarms).isEmpty();

        hear(2);

        assertThat(alarms).extracting(Problem::code).containsExactly("SECOND_CLUSTER");
    }

    @Test
    void who_becomes_a_member_is_no_outsider_and_begins_anew_when_it_is_one_again() {
        hear(3);
        view(2, self, other);
        hear(3);
        view(3, self);
        hear(3);

        assertThat(alarms).isEmpty();
    }

    @Test
    void who_was_silent_for_long_begins_anew() {
        hear(3);
        now += HEAL.multipliedBy(4).toNanos();
        hear(3);

        assertThat(alarms).isEmpty();
    }
}
