package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Loss;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stop hook that blocks must neither hold up later hooks nor use up the time that the task needs to end. */
@Tag("slow")
class BlockedStopHookTest {
    private final Stage stage = Stage.threaded();
    private final List<String> heard = new CopyOnWriteArrayList<>();
    private final CountDownLatch unblock = new CountDownLatch(1);

    @AfterEach
    void unblock() {
        unblock.countDown();
    }

    @Test
    void later_hooks_run_while_earlier_ones_block() {
        Singleton singleton = runWithTwoBlockingHooks();
        singleton.stepDown(Duration.ZERO);
        await("first blocks");

        stage.time.advance(Duration.ofMillis(20));

        await("second blocks");
        await("third returns");
        assertThat(heard).doesNotContain("interrupted");
        unblock.countDown();
        await("interrupted");
    }

    @Test
    void the_interrupt_does_not_wait_for_blocked_hooks_when_the_key_is_lost() {
        runWithTwoBlockingHooks();
        stage.hold().lose(Loss.DISCONNECTED);
        await("first blocks");

        stage.time.advance(Duration.ofMillis(40));

        await("interrupted");
    }

    @Test
    void a_loss_ends_the_wait_for_the_hooks_of_an_orderly_stop() {
        runWithTwoBlockingHooks().stepDown(Duration.ZERO);
        await("first blocks");

        stage.hold().lose(Loss.DISCONNECTED);

        await("interrupted");
    }

    private Singleton runWithTwoBlockingHooks() {
        Singleton singleton = stage.run(stage.highlander.task("child", term -> {
            term.onStop(why -> block("first blocks"));
            term.onStop(why -> block("second blocks"));
            term.onStop(why -> heard.add("third returns"));
            heard.add("runs");
            try {
                Stage.loop();
            } finally {
                heard.add("interrupted");
            }
        }));
        await("runs");
        return singleton;
    }

    private void block(String line) {
        heard.add(line);
        Stage.deaf(unblock);
    }

    private void await(String line) {
        stage.time.runUntil(() -> heard.contains(line));
    }
}
