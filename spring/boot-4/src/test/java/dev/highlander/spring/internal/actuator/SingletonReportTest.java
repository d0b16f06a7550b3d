package dev.highlander.spring.internal.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Location;
import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.internal.health.Reachability;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Why it is not here, in each state. */
class SingletonReportTest {
    private static final Instant AT = Instant.parse("2026-11-20T12:00:00Z");

    private boolean ready = true;
    private boolean hasStoppedBean;
    private Optional<Holder> holder = Optional.empty();
    private Optional<Transition> last = Optional.empty();

    @Test
    void a_running_singleton_says_since_when() {
        assertThat(SingletonReports.why(State.RUNNING, Optional.empty(), Optional.empty(), Optional.of(AT), facts()))
                .isEqualTo("It runs here since 2026-11-20T12:00:00Z.");
    }

    @Test
    void a_singleton_says_that_its_bean_has_stopped() {
        hasStoppedBean = true;

        assertThat(why(State.RUNNING)).contains("has stopped");
    }

    @Test
    void another_instance_holds_the_key() {
        holder = Optional.of(new Holder("host-b:1", Optional.empty(), OptionalLong.empty(), Optional.empty()));

        assertThat(why(State.STANDBY)).isEqualTo("host-b:1 holds the key.");
    }

    @Test
    void something_else_on_this_instance_holds_the_key() {
        holder = Optional.of(new Holder("here", Optional.empty(), OptionalLong.empty(), Optional.empty()));

        assertThat(why(State.STANDBY)).contains("on this instance", "of the same name", "before an outage");
    }

    @Test
    void what_the_holder_itself_has_told_completes_what_the_lock_service_knows() {
        Holder known = new Holder("host-b:1", Optional.of("10.0.0.5"), OptionalLong.empty(), Optional.empty());

        assertThat(SingletonReports.complete(known, at("host-b:1")))
                .isEqualTo(new Holder("host-b:1", Optional.of("10.0.0.5"), OptionalLong.of(7), Optional.of(AT)));
        assertThat(SingletonReports.complete(known, at("host-c:1"))).isEqualTo(known);
    }

    @Test
    void the_lock_service_is_out_of_reach_and_what_to_do() {
        ready = false;

        assertThat(why(State.STANDBY)).isEqualTo("Out of reach. It is down. Wait. [UNREACHABLE]");
    }

    @Test
    void a_singleton_says_why_it_stands_aside() {
        last = transition(State.RUNNING, State.STANDBY, Reason.CRASH_LOOP);

        assertThat(SingletonReports.why(
                        State.STANDBY,
                        Optional.empty(),
                        Optional.of(Duration.ofMillis(4001)),
                        Optional.empty(),
                        facts()))
                .isEqualTo("This instance leaves it to others for 5 s: CRASH_LOOP.");
    }

    @Test
    void a_singleton_settles_with_a_countdown() {
        assertThat(SingletonReports.why(
                        State.SETTLING,
                        Optional.of(Duration.ofSeconds(8)),
                        Optional.empty(),
                        Optional.empty(),
                        facts()))
                .contains("starts in 8 s");
    }

    @Test
    void every_state_has_a_sentence() {
        for (State state : State.values()) {
            assertThat(why(state)).matches("[A-Z].+\\.");
        }
    }

    private String why(State state) {
        return SingletonReports.why(state, Optional.empty(), Optional.empty(), Optional.empty(), facts());
    }

    private SingletonReports.Facts facts() {
        Optional<Problem> problem =
                ready ? Optional.empty() : Optional.of(new Problem("UNREACHABLE", "It is down.", "Wait."));
        return new SingletonReports.Facts(
                new Reachability.Verdict(true, "Out of reach.", problem), ready, "here", holder, last, hasStoppedBean);
    }

    private static Location at(String node) {
        return new Location() {
            @Override
            public Key key() {
                return Key.of("relay");
            }

            @Override
            public boolean isKnown() {
                return true;
            }

            @Override
            public Optional<String> node() {
                return Optional.of(node);
            }

            @Override
            public boolean isRunning() {
                return true;
            }

            @Override
            public Optional<URI> address() {
                return Optional.empty();
            }

            @Override
            public OptionalLong token() {
                return OptionalLong.of(7);
            }

            @Override
            public Optional<Instant> since() {
                return Optional.of(AT);
            }
        };
    }

    private static Optional<Transition> transition(State from, State to, Reason reason) {
        return Optional.of(new Transition(
                Key.of("relay"), "relay", "here", from, to, reason, OptionalLong.of(1), AT, Optional.empty()));
    }
}
