package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill.Kind;
import dev.highlander.internal.hint.MessageCodec;
import dev.highlander.internal.hint.MoveMessage;
import dev.highlander.internal.hint.MoveMessage.Begin;
import dev.highlander.internal.hint.MoveMessage.End;
import dev.highlander.internal.hint.MoveMessage.Present;
import dev.highlander.internal.hint.RequestHandler;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A node stayed paused for ever if it could not reach the lock service during {@code highlander resume}, and the service keeps no notes.
 * Now it tells the others what stands still when it is back, and they repeat the end.
 */
class MissedResumeTest {
    private static final Standstill PAUSE =
            new Standstill(Kind.KEY, "reports", "anna", Instant.parse("2026-01-01T00:00:00Z"), false);
    private static final End RESUME = new End(Kind.KEY, "reports", Instant.parse("2026-01-01T00:01:00Z"), "anna");
    private static final Standstill NEXT_PAUSE =
            new Standstill(Kind.KEY, "reports", "anna", Instant.parse("2026-01-01T00:02:00Z"), false);

    private final ManualTime time = ManualTime.create();
    private final FakeLocks locks = FakeLocks.withoutLease(time);
    private final RequestHandler requests = new RequestHandler(locks, List::of);
    private final List<MoveMessage> heard = new ArrayList<>();

    @BeforeEach
    void listen() {
        requests.haveSingletons(true);
        locks.messages().orElseThrow().listen(text -> heard.addAll(MoveMessage.parse(text)));
    }

    /** Returns what is said on that, too. */
    private List<MoveMessage> say(MoveMessage message) {
        heard.clear();
        MessageCodec.send(locks.messages().orElseThrow(), MoveMessage.write(List.of(message)));
        time.runUntilIdle();
        return List.copyOf(heard);
    }

    @Test
    void a_node_says_what_stands_still_when_it_is_back() {
        say(new Begin(PAUSE));
        heard.clear();

        locks.cutOff();
        time.runUntilIdle();
        assertThat(heard).isEmpty();
        locks.reconnect();
        time.runUntilIdle();

        assertThat(heard).containsExactly(new Present(PAUSE));
        say(RESUME);
        assertThat(requests.standstills().all()).isEmpty();
    }

    @Test
    void a_node_repeats_the_end_that_another_has_missed() {
        say(new Begin(PAUSE));
        say(RESUME);

        assertThat(say(new Present(PAUSE))).containsExactly(new Present(PAUSE), RESUME);
    }

    @Test
    void a_node_repeats_no_end_that_a_new_pause_has_followed() {
        say(new Begin(PAUSE));
        say(RESUME);
        assertThat(say(new Present(NEXT_PAUSE))).containsExactly(new Present(NEXT_PAUSE));

        say(new Begin(NEXT_PAUSE));
        assertThat(say(new Present(PAUSE))).containsExactly(new Present(PAUSE));
    }
}
