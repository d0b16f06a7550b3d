package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.jdbc.internal.protocol.Reply.TextRow;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private final Mailbox mailbox = new Mailbox(() -> "us");
    private long now = 1;

    @Test
    void nothing_is_sent_while_nobody_says_anything() {
        for (int i = 0; i < 10; i++) {
            mailbox.polled(0);
            assertThat(mailbox.next(now)).isNull();
        }
    }

    @Test
    void texts_wait_for_the_first_poll_and_are_numbered() {
        mailbox.send("a");
        mailbox.send("b");
        assertThat(mailbox.next(now)).isNull();

        mailbox.polled(0);

        assertThat(mailbox.next(now)).isEqualTo(new Request.Say("us", Map.of(1L, "a", 2L, "b")));
        mailbox.said();
        assertThat(mailbox.next(now)).isNull();
    }

    @Test
    void texts_without_a_reply_are_sent_again_but_not_for_ever() {
        mailbox.polled(0);
        mailbox.send("a");
        Request first = mailbox.next(now);
        mailbox.send("b");

        mailbox.failed();
        assertThat(mailbox.next(now)).isEqualTo(first);
        mailbox.failed();
        assertThat(mailbox.next(now)).isEqualTo(first);
        mailbox.failed();
        assertThat(mailbox.next(now)).isEqualTo(new Request.Say("us", Map.of(2L, "b")));
    }

    @Test
    void each_text_is_heard_once() {
        mailbox.polled(0);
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
    void a_new_node_hears_its_own_first_text_although_it_skips_older_ones() {
        TextRow before = new TextRow("them", 1, "before");
        mailbox.send("ours");

        assertThat(poll(before)).isEmpty();
        assertThat(mailbox.next(now)).isInstanceOf(Request.Say.class);
        mailbox.said();
        assertThat(poll(before, new TextRow("us", 1, "ours"))).containsExactly("ours");
    }

    @Test
    void a_text_is_deleted_by_its_sender_and_later_by_anybody() {
        mailbox.send("ours");
        mailbox.polled(0);
        assertThat(mailbox.next(now)).isInstanceOf(Request.Say.class);
        mailbox.said();
        poll(new TextRow("them", 7, "theirs"), new TextRow("us", 1, "ours"));

        now += Mailbox.KEPT_NANOS - 1;
        assertThat(mailbox.next(now)).isNull();
        now++;
        assertThat(mailbox.next(now)).isEqualTo(new Request.Forget("us", 1));
        mailbox.forgotten("us", 1);
        assertThat(mailbox.next(now)).isNull();
        now += 2 * Mailbox.KEPT_NANOS;
        assertThat(mailbox.next(now)).isEqualTo(new Request.Forget("them", 7));
    }

    private List<String> poll(TextRow... rows) {
        mailbox.polled(rows.length);
        assertThat(mailbox.next(now)).isEqualTo(new Request.Hear());
        return mailbox.heard(List.of(rows), now);
    }
}
