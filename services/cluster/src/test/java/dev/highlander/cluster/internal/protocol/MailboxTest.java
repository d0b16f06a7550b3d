package dev.highlander.cluster.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.Wire;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Ask;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Said;
import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Members a and b, and one that reads no texts. */
class MailboxTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Peer A = new Peer(0, 1);
    private static final Peer B = new Peer(0, 2);
    private static final Peer OLD = new Peer(0, 3);
    private static final ClusterView VIEW = new ClusterView(new ViewId(1, OLD), List.of(OLD, A, B));

    private final Map<Peer, Mailbox> members = Map.of(A, new Mailbox(), B, new Mailbox());
    private final Map<Peer, List<String>> heard = new HashMap<>();
    private final List<ClusterMessage> toOld = new ArrayList<>();
    private int sent;
    private long now = 100 * SECOND;

    private void say(Peer from, String text) {
        members.get(from).say("default", text, from, VIEW, now);
        deliver();
    }

    private void deliver() {
        for (boolean isQuiet = false; !isQuiet; ) {
            isQuiet = true;
            for (Peer from : List.of(A, B)) {
                for (Action action : members.get(from).take()) {
                    isQuiet = false;
                    if (action instanceof Action.Told told) {
                        heard.computeIfAbsent(from, peer -> new ArrayList<>()).add(told.text());
                    } else if (action instanceof Action.Send send) {
                        sent++;
                        if (send.to().equals(OLD)) {
                            toOld.add(send.message());
                        } else {
                            assertThat(members.get(send.to()).hear(from, send.message(), VIEW, now))
                                    .isTrue();
                        }
                    }
                }
            }
        }
    }

    @Test
    void the_first_text_arrives_after_both_have_announced_themselves() {
        say(A, "one");
        say(B, "two");
        say(A, "three");

        assertThat(heard.get(A)).containsExactly("one", "two", "three");
        assertThat(heard.get(B)).containsExactly("one", "two", "three");
    }

    @Test
    void a_member_that_reads_no_texts_gets_only_a_question_now_and_then() throws Exception {
        for (int i = 0; i < 1000; i++) {
            say(A, "text " + i);
            now += SECOND / 100;
        }

        assertThat(toOld).hasSize(50).allMatch(message -> message instanceof Ask);
        for (ClusterMessage each : toOld) {
            assertThat(Wire.writtenAndRead(each)).isEqualTo(each);
        }
    }

    @Test
    void nothing_but_the_text_is_sent_between_those_who_know_each_other() {
        say(A, "one");
        sent = 0;

        say(A, "two"); // to both

        assertThat(sent).isEqualTo(2);
    }

    @Test
    void a_lost_announcement_is_repeated() {
        members.get(A).say("default", "lost", A, VIEW, now);
        List<Action> _ = members.get(A).take();
        now += 10 * SECOND;

        say(A, "found");

        assertThat(heard.get(B)).containsExactly("found");
    }

    @Test
    void a_stranger_is_not_heard() {
        Peer stranger = new Peer(0, 4);
        Mailbox mailbox = members.get(A);

        assertThat(mailbox.hear(stranger, new Said(VIEW.id(), "default", "hello"), VIEW, now))
                .isTrue();
        assertThat(mailbox.hear(B, new Said(VIEW.id(), "default", "hello"), null, now))
                .isTrue();

        assertThat(mailbox.take()).isEmpty();
    }

    @Test
    void a_question_about_a_key_is_left_to_the_registry() {
        Ask question = new Ask(VIEW.id(), 1, new ClusterKey("default", Key.of("relay")));

        assertThat(members.get(A).hear(B, question, VIEW, now)).isFalse();
    }
}
