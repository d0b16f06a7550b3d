package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.jdbc.Reply.TextRow;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TextsTest {
    private final Texts texts = new Texts(() -> "us");
    private long now = 1;

    @Test
    void nothing_is_sent_while_nobody_says_anything() {
        for (int i = 0; i < 10; i++) {
            texts.polled(0);
            assertThat(texts.next(now)).isNull();
        }
    }

    @Test
    void texts_wait_for_the_first_poll_and_are_numbered() {
        texts.send("a");
        texts.send("b");
        assertThat(texts.next(now)).isNull();

        texts.polled(0);

        assertThat(texts.next(now)).isEqualTo(new Request.Say("us", Map.of(1L, "a", 2L, "b")));
        texts.said();
        assertThat(texts.next(now)).isNull();
    }

    @Test
    void texts_without_a_reply_are_sent_again_but_not_for_ever() {
        texts.polled(0);
        texts.send("a");
        Request first = texts.next(now);
        texts.send("b");

        texts.failed();
        assertThat(texts.next(now)).isEqualTo(first);
        texts.failed();
        assertThat(texts.next(now)).isEqualTo(first);
        texts.failed();
        assertThat(texts.next(now)).isEqualTo(new Request.Say("us", Map.of(2L, "b")));
    }

    @Test
    void each_text_is_heard_once() {
        texts.polled(0);
        TextRow one = new TextRow("them", 1, "one");
        TextRow two = new TextRow("them", 2, "two");

        assertThat(poll(one)).containsExactly("one");
        assertThat(poll(one, two)).containsExactly("two");
        assertThat(poll(two)).isEmpty();
    }

    @Test
    void what_was_said_before_this_node_came_is_not_for_it() {
        TextRow before = new TextRow("them", 1, "before");

        assertThat(poll(before)).isEmpty();
        assertThat(poll(before, new TextRow("them", 2, "after"))).containsExactly("after");
    }

    @Test
    void a_text_is_deleted_by_its_sender_and_later_by_anybody() {
        texts.send("ours");
        texts.polled(0);
        assertThat(texts.next(now)).isInstanceOf(Request.Say.class);
        texts.said();
        poll(new TextRow("them", 7, "theirs"), new TextRow("us", 1, "ours"));

        now += Texts.KEPT_NANOS - 1;
        assertThat(texts.next(now)).isNull();
        now++;
        assertThat(texts.next(now)).isEqualTo(new Request.Forget("us", 1));
        texts.forgotten("us", 1);
        assertThat(texts.next(now)).isNull();
        now += 2 * Texts.KEPT_NANOS;
        assertThat(texts.next(now)).isEqualTo(new Request.Forget("them", 7));
    }

    private List<String> poll(TextRow... rows) {
        texts.polled(rows.length);
        assertThat(texts.next(now)).isEqualTo(new Request.Hear());
        return texts.heard(List.of(rows), now);
    }
}
