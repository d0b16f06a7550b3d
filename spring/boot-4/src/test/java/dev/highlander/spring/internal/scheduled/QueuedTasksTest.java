package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** A run has given two mails to an executor with one thread, and waits for them when its instance stops. */
@Tag("slow")
class QueuedTasksTest extends ScheduledFixture {
    private final WatchedExecutor executor = new WatchedExecutor();
    private final AtomicReference<Singleton> singleton = new AtomicReference<>();

    private ApplicationContextRunner application(String grace, String timeoutOfSpring) {
        return application(Newsletter.class)
                .withBean("mails", ThreadPoolTaskExecutor.class, () -> executor)
                .withConfiguration(AutoConfigurations.of(LifecycleAutoConfiguration.class))
                .withPropertyValues("grace=" + grace, "spring.lifecycle.timeout-per-shutdown-phase=" + timeoutOfSpring);
    }

    @Test
    void a_run_that_is_cut_short_keeps_its_key_while_the_executor_works() {
        try (Log log = Log.of("dev.highlander")) {
            application("10ms", "10m").run(context -> {
                assertThat(ran.next()).isEqualTo("began");
                singleton.set(singleton(context));
                Newsletter newsletter = context.getBean(Newsletter.class);
                Thread closing = Thread.ofPlatform().start(context::close);

                await().atMost(TIMEOUT).until(() -> executor.isAwaitedBySpring);
                State state = singleton.get().state();
                newsletter.maySend.countDown();
                closing.join();

                assertThat(state).isEqualTo(State.STOPPING);
                assertThat(ran.next()).isEqualTo("sent 1");
                assertThat(singleton.get().state()).isEqualTo(State.CLOSED);
                assertThat(log.all()).noneMatch(line -> line.contains("stuck") || line.contains("ignored"));
            });
        }
    }

    @Test
    void the_key_leaves_once_spring_has_given_up_and_dropped_the_queue() {
        application("10ms", "500ms").run(context -> {
            assertThat(ran.next()).isEqualTo("began");
            singleton.set(singleton(context));

            context.close();

            assertThat(ran.next()).isEqualTo("shut down while STOPPING");
            await().atMost(TIMEOUT).until(() -> singleton.get().state() == State.CLOSED);
        });
    }

    @Test
    void a_run_that_ends_in_its_grace_does_not_wait_for_executors() {
        application("10m", "10m").run(context -> {
            assertThat(ran.next()).isEqualTo("began");
            singleton.set(singleton(context));
            Newsletter newsletter = context.getBean(Newsletter.class);
            Thread closing = beginToClose(context, singleton.get());

            newsletter.mayReturn.countDown();

            await().atMost(TIMEOUT).until(() -> singleton.get().state() == State.CLOSED);
            newsletter.maySend.countDown();
            closing.join();
        });
    }

    @Test
    void a_run_that_a_step_down_cuts_short_does_not_wait_for_executors() {
        application("10ms", "10m").run(context -> {
            assertThat(ran.next()).isEqualTo("began");
            singleton.set(singleton(context));

            singleton.get().stepDown(Duration.ofHours(1));

            await().atMost(TIMEOUT).until(() -> !singleton.get().state().hasChild());
            context.getBean(Newsletter.class).maySend.countDown();
        });
    }

    @SuppressWarnings("serial")
    private final class WatchedExecutor extends ThreadPoolTaskExecutor {
        private volatile boolean isAwaitedBySpring;

        @Override
        public void stop(Runnable callback) {
            isAwaitedBySpring = true;
            super.stop(callback);
        }

        @Override
        public void shutdown() {
            ran.tell("shut down while " + singleton.get().state());
            super.shutdown();
        }
    }

    static class Newsletter {
        private final Ran ran;
        private final ThreadPoolTaskExecutor mails;
        private final CountDownLatch maySend = new CountDownLatch(1);
        private final CountDownLatch mayReturn = new CountDownLatch(1);

        Newsletter(Ran ran, @Qualifier("mails") ThreadPoolTaskExecutor mails) {
            this.ran = ran;
            this.mails = mails;
        }

        @Scheduled(initialDelay = 0)
        @ClusterSingleton(value = "jobs", grace = "${grace}")
        void sendAll() throws InterruptedException {
            for (String mail : List.of("1", "2")) {
                var _ = mails.submit(() -> {
                    maySend.await();
                    ran.tell("sent " + mail);
                    return mail;
                });
            }
            ran.tell("began");
            mayReturn.await();
        }
    }
}
