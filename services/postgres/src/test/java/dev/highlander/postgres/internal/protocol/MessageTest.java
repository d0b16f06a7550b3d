package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.AnnouncementFormat;
import dev.highlander.lock.Lease;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageTest {
    private static final LockId LOCK = LockId.of(42);
    private static final LockId PAIR = new LockId(-1, 7, true);

    @Test
    void a_run_names_its_guard_first_and_then_its_node() {
        String guard = "0".repeat(31) + "1 10.0.0.5:7000";
        String node = "0".repeat(31) + "2 10.0.0.5:7001";
        Announcement both = AnnouncementFormat.parseAsOne(guard + "," + node);

        assertThat(AnnouncementFormat.wire(both)).as("what a standby watches").isEqualTo(guard + "," + node);
        for (boolean beats : List.of(false, true)) {
            String words = new Request.AnnounceTerms(List.of(), both, beats).words(Lease.DEFAULT);
            assertThat(words).isEqualTo("10000 " + guard + (beats ? " beats" : "") + " guards " + node);
            assertThat(Message.parse("run " + LOCK.wire() + " 5 " + words))
                    .isEqualTo(new Message.Run(LOCK, 5, 10_000, both, beats));
        }
    }

    @Test
    void each_kind_is_read() {
        assertThat(Message.parse("mark 7")).isEqualTo(new Message.Barrier(7));
        assertThat(Message.parse("who 7")).isEqualTo(new Message.Who(7));
        assertThat(Message.parse("run 000000000000002a 17592186044420 10000"))
                .isEqualTo(new Message.Run(LOCK, 17_592_186_044_420L, 10_000));
        assertThat(Message.parse("clean 000000000000002a 5")).isEqualTo(new Message.Clean(LOCK, 5));
        assertThat(Message.parse("clean ffffffff00000007p 5")).isEqualTo(new Message.Clean(PAIR, 5));
        assertThat(Message.parse("free 000000000000002a")).isEqualTo(new Message.Free(LOCK));
    }

    /** So that a later version may say more than this one understands. */
    @Test
    void more_words_than_needed_are_overlooked() {
        assertThat(Message.parse("run 000000000000002a 5 10000 and more")).isEqualTo(new Message.Run(LOCK, 5, 10_000));
        assertThat(Message.parse("free 000000000000002a node-7")).isEqualTo(new Message.Free(LOCK));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "run",
                "run 000000000000002a",
                "run 000000000000002a 5",
                "run 000000000000002a 5 ",
                "run 2a 5 10000",
                "run 000000000000002a 5 ten",
                "run 000000000000002a 9223372036854775808 10000",
                "clean 000000000000002a",
                "clean",
                "free",
                "free 2a",
                "free 000000000000002g",
                "mark",
                "mark x",
                "mark ",
                "who",
                "who x",
                "later 000000000000002a",
                "Free 000000000000002a",
                " free 000000000000002a",
                "free\t000000000000002a"
            })
    void anything_else_is_no_message(String payload) {
        assertThat(Message.parse(payload)).isNull();
    }
}
