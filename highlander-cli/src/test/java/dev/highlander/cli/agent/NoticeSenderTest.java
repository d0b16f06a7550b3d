package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.highlander.cli.agent.NoticeSender.Channel;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class NoticeSenderTest {
    private static final Channel MAIL = Channel.mailOf(Key.of("job"));
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final NoticeSender sender = new NoticeSender(1, (key, line) -> log.add(line), () -> {});

    @Test
    void a_hung_program_is_killed_and_is_a_problem_until_a_notice_is_sent() throws Exception {
        Process hung = new ProcessBuilder("sleep", "600").start();
        sender.send(MAIL, () -> Optional.of(hung));
        await().atMost(TIMEOUT).until(() -> !hung.isAlive() && sender.problems().size() == 1);

        Process good = new ProcessBuilder("true").start().onExit().get();
        sender.send(MAIL, () -> Optional.of(good));
        await().atMost(TIMEOUT).until(() -> sender.problems().isEmpty());
        assertThat(log).hasSize(1);
    }

    @Test
    void a_slow_channel_has_a_bounded_queue_and_holds_up_no_other() {
        CompletableFuture<Optional<Process>> slow = new CompletableFuture<>();
        for (int i = 0; i < NoticeSender.MAX_WAITING + 2; i++) {
            sender.send(MAIL, slow::join);
        }
        assertThat(log).hasSize(1);

        sender.send(Channel.scriptOf(MAIL.key()), () -> Optional.of(new ProcessBuilder("/no/such/program").start()));
        await().atMost(TIMEOUT).until(() -> sender.problems().size() == 2);
        slow.complete(Optional.empty());
    }

    @Test
    void a_sendmail_that_hangs_for_all_jobs_neither_holds_up_a_script_nor_fills_the_memory() {
        CompletableFuture<Optional<Process>> hung = new CompletableFuture<>();
        for (int i = 0; i < 500; i++) {
            sender.send(Channel.mailOf(Key.of("job" + i % 50)), hung::join);
        }
        CountDownLatch scripts = new CountDownLatch(3);
        for (int i = 0; i < 3; i++) {
            sender.send(Channel.scriptOf(MAIL.key()), () -> {
                scripts.countDown();
                return Optional.empty();
            });
        }

        assertAll(
                () -> await().atMost(TIMEOUT).until(() -> scripts.getCount() == 0),
                () -> assertThat(log).hasSizeGreaterThan(300));
        hung.complete(Optional.empty());
    }

    @Test
    void each_recipient_hears_of_an_outage_from_only_one_job() {
        assertThat(sender.untold(List.of("ops"), "outage", 1)).containsExactly("ops");
        assertThat(sender.untold(List.of("ops", "dba"), "outage", 1)).containsExactly("dba");
        assertThat(sender.untold(List.of("ops"), "outage", 2)).containsExactly("ops");
    }
}
