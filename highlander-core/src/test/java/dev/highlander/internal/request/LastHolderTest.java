package dev.highlander.internal.request;

import static dev.highlander.internal.request.LastHolder.REPEAT_NANOS;
import static dev.highlander.internal.request.LastHolder.TURN_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.request.MoveMessage.Had;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LastHolderTest {
    private static final Key KEY = Key.of("crontab");
    private static final long SETTLE = Lease.DEFAULT.settle();

    private final LastHolder a = new LastHolder(KEY, SETTLE);
    private final LastHolder b = new LastHolder(KEY, SETTLE);
    private long now;

    @BeforeEach
    void loseTheKey() {
        a.runs(7, true);
        assertThat(a.step(true, now)).isEmpty();
        a.standsBy();
    }

    private void talkAfter(long nanos) {
        now += nanos;
        for (LastHolder sender : List.of(a, b)) {
            sender.step(true, now).ifPresent(text -> List.of(a, b).forEach(node -> node.hear(text, now)));
        }
    }

    @Test
    void the_last_holder_asks_as_soon_as_it_is_connected_and_repeats_that() {
        assertThat(a.step(false, 0)).isEmpty();
        assertThat(a.step(true, 0)).contains(new Had(KEY, 7, Share.WAITS));
        assertThat(a.step(true, REPEAT_NANOS - 1)).isEmpty();
        assertThat(a.step(true, REPEAT_NANOS)).isPresent();
    }

    @Test
    void a_node_gives_way_only_if_the_last_holder_has_just_asked() {
        assertThat(b.givesWay(now)).isFalse();
        talkAfter(0);

        assertThat(a.givesWay(now)).isFalse();
        assertThat(b.givesWay(now + TURN_NANOS - 1)).isTrue();
        assertThat(b.givesWay(now + TURN_NANOS)).isFalse();
    }

    @Test
    void a_holder_that_asks_but_never_takes_the_key_is_given_up_until_its_next_term() {
        talkAfter(0);
        assertThat(b.givesWay(now)).isTrue();
        talkAfter(SETTLE);
        assertThat(b.givesWay(now)).isFalse();

        a.runs(9, false);
        talkAfter(REPEAT_NANOS);
        assertThat(b.givesWay(now)).isTrue();
    }

    @Test
    void a_drained_holder_takes_its_question_back() {
        talkAfter(0);
        a.leaves();
        a.standsBy();
        talkAfter(0);

        assertThat(b.givesWay(now)).isFalse();
    }

    @Test
    void a_present_holder_ends_the_questions_even_if_tokens_have_fallen() {
        b.runs(3, true);
        talkAfter(0);

        assertThat(a.wantsBack()).isFalse();
    }

    @Test
    void the_later_of_two_holders_gets_the_key() {
        b.runs(8, true);
        b.standsBy();
        talkAfter(0);
        talkAfter(0);

        assertThat(a.givesWay(now)).isTrue();
        assertThat(b.givesWay(now)).isFalse();
    }

    @Test
    void unanswered_questions_end_but_not_during_a_run_without_its_lock() {
        for (int i = 0; i < 2 * LastHolder.MAX_REPEATS; i++) {
            a.runs(7, false);
            talkAfter(REPEAT_NANOS);
        }
        assertThat(b.givesWay(now)).isTrue();

        for (int i = 0; i < LastHolder.MAX_REPEATS; i++) {
            talkAfter(REPEAT_NANOS);
        }
        assertThat(a.wantsBack()).isFalse();
    }
}
