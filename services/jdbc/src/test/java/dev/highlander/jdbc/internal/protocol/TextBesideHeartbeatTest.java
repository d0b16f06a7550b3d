package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.SimJudge;
import dev.highlander.explore.StepLimit;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A text that has its turn together with a heartbeat must neither get lost nor delay the heartbeat. */
final class TextBesideHeartbeatTest {
    private static final long SECOND = 1_000_000_000L;

    private final StepLimit steps = new StepLimit();
    private final SimTables tables = new SimTables(new Mistakes(), false, Lease.DEFAULT.nanos(), new SimJudge());
    private final TableProtocol protocol =
            new TableProtocol(new TableRules(Lease.DEFAULT), () -> "run-" + tables.incarnation());
    private final List<String> sent = new ArrayList<>();
    private long now = SECOND;
    /** The next text gets no reply, and is not in the table. */
    private boolean isNextLost;

    private List<Action> on(Event event) {
        steps.count();
        return protocol.on(event, new Moment(now, 0, now / 1000));
    }

    private Reply reply(Request request) {
        if (request instanceof Request.Say say) {
            if (isNextLost) {
                isNextLost = false;
                return new Reply.None();
            }
            sent.addAll(say.texts().values());
            return new Reply.Rows(say.texts().size());
        }
        return tables.execute(request, Set.copyOf(tables.lives()), now);
    }

    /** Each reply takes a moment, in which {@code meanwhile} happens. */
    private void answer(List<Action> actions, Runnable meanwhile) {
        for (Action action : actions) {
            if (action instanceof Action.Send send) {
                meanwhile.run();
                now += SECOND / 10;
                answer(on(new Event.Replied(send.number(), reply(send.request()))), meanwhile);
            }
        }
    }

    @Test
    void no_text_is_lost() {
        answer(on(new Event.Wake()), () -> {});
        List<String> said = new ArrayList<>();

        while (said.size() < 100) {
            now = Math.max(now, protocol.wakeAt());
            answer(on(new Event.Wake()), () -> {
                if (said.size() < 100) {
                    said.add("text " + said.size());
                    assertThat(on(new Event.Say(said.get(said.size() - 1)))).isEmpty();
                }
            });
        }

        assertThat(sent).isEqualTo(said);
    }

    @Test
    void a_text_without_a_reply_is_sent_again() {
        answer(on(new Event.Wake()), () -> {});
        isNextLost = true;

        answer(on(new Event.Say("text")), () -> {});

        assertThat(isNextLost).isFalse();
        assertThat(sent).containsExactly("text");
    }

    @Test
    void a_stream_of_texts_does_not_hold_a_release_back() {
        answer(on(new Event.Claim(1, "key", "key")), () -> {});
        while (now < 3 * Lease.DEFAULT.nanos()) {
            now = Math.max(now, protocol.wakeAt());
            answer(on(new Event.Wake()), () -> {});
        }
        assertThat(tables.state().keys().get("key").holder()).isNotEqualTo(SimTables.NOBODY);
        List<Action> first = on(new Event.Say("first"));
        on(new Event.Withdraw(1));
        on(new Event.Release(1));

        answer(first, () -> {
            if (!tables.state().keys().get("key").holder().equals(SimTables.NOBODY)) {
                assertThat(sent).as("texts before the release").hasSizeLessThan(10);
                on(new Event.Say("more"));
            }
        });

        assertThat(tables.state().keys().get("key").holder()).isEqualTo(SimTables.NOBODY);
    }

    @Test
    void a_heartbeat_that_a_child_needs_goes_first() {
        answer(on(new Event.Claim(1, "key", "key")), () -> {});
        while (now < 3 * Lease.DEFAULT.nanos()) { // the key is granted after the first wait
            now = Math.max(now, protocol.wakeAt());
            answer(on(new Event.Wake()), () -> {});
        }

        now += Lease.DEFAULT.heartbeat();
        List<Action> next = on(new Event.Say("text"));

        assertThat(next)
                .singleElement()
                .isInstanceOfSatisfying(
                        Action.Send.class, send -> assertThat(send.request()).isInstanceOf(Request.Beat.class));
        answer(next, () -> {});
        assertThat(sent).containsExactly("text");
    }
}
