package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.NotHeldException;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.HighlanderTest;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@HighlanderTest
class MailRelayTest {
    private static final Key KEY = Key.of("mail-relay");

    private final BlockingQueue<String> inbox = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> sent = new LinkedBlockingQueue<>();
    private Singleton singleton;

    /** The task under test. */
    private void relay(Term term) throws InterruptedException {
        while (true) {
            String mail = inbox.take();
            term.ensureHeld();
            sent.add(mail + ", term " + term.token());
        }
    }

    @BeforeEach
    void start(Highlander highlander) throws InterruptedException {
        singleton = highlander.run("mail-relay", this::relay);
        assertThat(singleton.awaitRunning(Duration.ofMinutes(1))).isTrue();
    }

    @Test
    void relays_mail() throws InterruptedException {
        inbox.add("hello");

        assertThat(sent.poll(1, TimeUnit.MINUTES)).isEqualTo("hello, term 1");
    }

    @Test
    void continues_in_a_new_term_after_it_has_lost_its_key(FakeLocks locks, ManualTime time)
            throws InterruptedException {
        locks.lose(KEY, Loss.DISCONNECTED);
        time.runUntil(() -> singleton.term().filter(term -> term.token() == 2).isPresent());
        inbox.add("hello");

        assertThat(sent.poll(1, TimeUnit.MINUTES)).isEqualTo("hello, term 2");
    }

    @Test
    void stands_by_while_another_node_has_the_key(FakeLocks locks, ManualTime time) throws InterruptedException {
        locks.giveToOther(KEY, "node-b");
        time.runUntil(() -> singleton.state() == State.STANDBY);

        locks.freeFromOther(KEY);

        assertThat(singleton.awaitRunning(Duration.ofMinutes(1))).isTrue();
    }

    @Test
    void does_nothing_after_its_lease(FakeLocks locks, ManualTime time) {
        Term term = singleton.term().orElseThrow();

        locks.cutOff();
        time.advance(Duration.ofSeconds(10)); // the default lease

        assertThatThrownBy(term::ensureHeld).isInstanceOf(NotHeldException.class);
    }
}
