package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.context.SmartLifecycle.DEFAULT_PHASE;

import dev.highlander.Highlander;
import dev.highlander.job.Schedule;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Ran;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.scheduling.annotation.Scheduled;

/** The order in which lifecycle beans stop during a run. They have the phases of Kafka's listeners, Boot's web server and an executor. */
@Tag("slow")
class ShutdownOrderTest extends ScheduledFixture {
    private final List<String> stopped = new CopyOnWriteArrayList<>();
    private final Work work = new Work(ran, stopped, new Semaphore(0));

    private ApplicationContextRunner with(Class<?>... jobs) {
        return application(jobs)
                .withInitializer(context -> context.getBeanFactory().registerScope("refresh", new SimpleThreadScope()))
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=10m")
                .withBean(Work.class, () -> work)
                .withBean("client", Part.class, () -> new Part("client", DEFAULT_PHASE))
                .withBean("listener", Part.class, () -> new Part("listener", DEFAULT_PHASE - 100))
                .withBean("webServerGracefulShutdown", Part.class, () -> new Part("web", DEFAULT_PHASE - 1024))
                .withBean("executor", Part.class, () -> new Part("executor", DEFAULT_PHASE / 2));
    }

    @Test
    void listeners_and_the_web_server_stop_after_a_loop_and_before_the_end_of_a_run() {
        assertOrder(with(Export.class, Loop.class), "loop", "client", "listener", "web", "run", "executor");
    }

    @Test
    void a_bean_that_the_run_uses_stays_open_and_the_web_server_does_not_wait_for_it() {
        for (Class<?> job : List.of(ExportByClient.class, RefreshedExport.class, OwnExport.class)) {
            assertOrder(with(job), "web", "run", "client", "listener", "executor");
        }
    }

    @Test
    void a_run_ends_in_an_explicit_phase() {
        assertOrder(
                with(ExportByClient.class).withPropertyValues("highlander.phase=" + DEFAULT_PHASE),
                "run",
                "client",
                "listener",
                "web",
                "executor");
    }

    /** Spring 7 pauses a cached test context in this way, but leaves its web server running. */
    @Test
    void a_context_that_only_stops_leaves_the_web_server_to_spring() {
        assertOrder(
                with(ExportByClient.class),
                ConfigurableApplicationContext::stop,
                "run",
                "client",
                "listener",
                "web",
                "executor");
    }

    private void assertOrder(ApplicationContextRunner application, String... order) {
        assertOrder(application, ConfigurableApplicationContext::close, order);
    }

    private void assertOrder(
            ApplicationContextRunner application, Consumer<ConfigurableApplicationContext> end, String... order) {
        stopped.clear();
        application.run(context -> {
            for (int left = context.getBean(Highlander.class).singletons().size(); left > 0; left--) {
                assertThat(ran.next()).isEqualTo("began");
            }
            Thread closing = new Thread(() -> end.accept(context));
            closing.start();
            try {
                await().atMost(TIMEOUT)
                        .until(() -> stopped.size() >= List.of(order).indexOf("run")
                                && closing.getState() == Thread.State.TIMED_WAITING);
            } finally {
                work.end().release();
                closing.join();
            }
        });
        assertThat(stopped).containsExactly(order);
    }

    record Work(Ran ran, List<String> stopped, Semaphore end) {
        void run() throws InterruptedException {
            ran.tell("began");
            end.acquire();
            stopped.add("run");
        }
    }

    record Export(Work work) {
        @Scheduled(initialDelay = 0)
        @ClusterSingleton("jobs")
        void export() throws InterruptedException {
            work.run();
        }
    }

    static class ExportByClient {
        private final Work work;

        ExportByClient(Work work, Part client) {
            this.work = work;
        }

        @Scheduled(initialDelay = 0)
        @ClusterSingleton("jobs")
        void export() throws InterruptedException {
            work.run();
        }
    }

    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class RefreshedExport extends ExportByClient {
        RefreshedExport(Work work, Part client) {
            super(work, client);
        }
    }

    record OwnExport(Highlander highlander, Work work, Part client) implements InitializingBean {
        @Override
        public void afterPropertiesSet() {
            highlander.schedule("own", Schedule.oncePerTerm(), run -> work.run());
        }
    }

    record Loop(Work work, Part client) {
        @ClusterSingleton("loop")
        void loop() throws InterruptedException {
            try {
                work.ran().tell("began");
                new CountDownLatch(1).await();
            } finally {
                work.stopped().add("loop");
            }
        }
    }

    final class Part implements SmartLifecycle {
        private final String name;
        private final int phase;

        Part(String name, int phase) {
            this.name = name;
            this.phase = phase;
        }

        @Override
        public void start() {}

        @Override
        public void stop() {
            stopped.add(name);
        }

        @Override
        public boolean isRunning() {
            return !stopped.contains(name);
        }

        @Override
        public int getPhase() {
            return phase;
        }
    }
}
