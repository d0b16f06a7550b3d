package dev.highlander.spring.internal.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.lock.Key;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LastTransitionsTest {
    @Test
    void a_closed_singleton_leaves_nothing() {
        Key key = Key.of("relay");
        LastTransitions last = new LastTransitions();

        last.changed(closing(key, State.RUNNING, State.STOPPING));
        assertThat(last.of(key)).isPresent();
        last.changed(closing(key, State.STOPPING, State.CLOSED));
        assertThat(last.of(key)).isEmpty();
    }

    private static Transition closing(Key key, State from, State to) {
        return new Transition(
                key, "relay", "a", from, to, Reason.CLOSED, OptionalLong.empty(), Instant.EPOCH, Optional.empty());
    }
}
