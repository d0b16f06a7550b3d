package dev.highlander.supervisor;

import static dev.highlander.supervisor.ChildSpec.service;
import static dev.highlander.supervisor.ChildSpec.task;
import static dev.highlander.supervisor.ChildSpec.tree;
import static dev.highlander.supervisor.Supervisor.oneForAll;
import static dev.highlander.supervisor.Supervisor.oneForOne;
import static dev.highlander.supervisor.Supervisor.restForOne;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Supervisors with real threads and real time. */
class SupervisorTest {
    private final CountDownLatch never = new CountDownLatch(1);
    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

    /** A service that tells of its start and its stop. */
    private ChildSpec teller(String id) {
        return service(id, () -> {
            told.add("+" + id);
            return () -> told.add("-" + id);
        });
    }

    /** A task that runs until it is interrupted. */
    private ChildSpec loop(String id) {
        return task(id, never::await);
    }

    /** A task that fails as often as it is told to. */
    private ChildSpec fails(String id, CountDownLatch when) {
        return task(id, () -> {
            told.add("+" + id);
            when.await();
            throw new IllegalStateException("broken");
        });
    }

    private String next() throws InterruptedException {
        String word = told.poll(120, SECONDS);
        return word == null ? "nothing" : word;
    }

    private static Exit end(Supervisor supervisor) throws Exception {
        return supervisor.ended().toCompletableFuture().get(120, SECONDS);
    }

    @Test
    void children_start_in_order_and_stop_in_reverse() throws Exception {
        Supervisor app = oneForOne(teller("a"), teller("b"), teller("c")).start();
        app.close();
        assertThat(told).containsExactly("+a", "+b", "+c", "-c", "-b", "-a");
        assertThat(end(app)).isEqualTo(Exit.stopped());
    }

    @Test
    void trees_start_and_stop_within_the_order() throws Exception {
        SupervisorSpec inner = restForOne(teller("b"), teller("c"));
        Supervisor app =
                oneForOne(teller("a"), tree("inner", inner), teller("d")).start();
        app.close();
        assertThat(told).containsExactly("+a", "+b", "+c", "+d", "-d", "-c", "-b", "-a");
    }

    @Test
    void which_children_and_count_children_tell_workers_from_supervisors() throws Exception {
        try (Supervisor app = oneForOne(loop("a"), tree("inner", oneForOne(loop("b"))), loop("c"))
                .start()) {
            app.terminate("c");
            assertThat(app.whichChildren())
                    .containsExactly(
                            new ChildInfo("a", ChildType.WORKER, true),
                            new ChildInfo("inner", ChildType.SUPERVISOR, true),
                            new ChildInfo("c", ChildType.WORKER, false));
            assertThat(app.countChildren()).isEqualTo(new ChildCounts(3, 2, 1, 2));
        }
    }

    @Test
    void one_for_all_restarts_the_others_too() throws Exception {
        CountDownLatch now = new CountDownLatch(1);
        AtomicInteger failures = new AtomicInteger();
        ChildSpec once = task("b", () -> {
            now.await();
            if (failures.getAndIncrement() == 0) {
                throw new IllegalStateException("broken");
            }
            never.await();
        });
        try (Supervisor app = oneForAll(teller("a"), once, teller("c")).start()) {
            assertThat(app.whichChildren()).hasSize(3);
            now.countDown();
            assertThat(List.of(next(), next(), next(), next(), next(), next()))
                    .containsExactly("+a", "+c", "-c", "-a", "+a", "+c");
        }
    }

    @Test
    void a_tree_that_gives_up_is_restarted_by_the_one_above_until_that_gives_up_too() throws Exception {
        ChildSpec broken = fails("broken", new CountDownLatch(0));
        SupervisorSpec inner = oneForOne(broken).maxRestarts(1, Duration.ofHours(1));
        Supervisor app = oneForOne(tree("inner", inner))
                .name("app")
                .maxRestarts(2, Duration.ofHours(1))
                .start();
        Exit exit = end(app);
        assertThat(exit.kind()).isEqualTo(Exit.Kind.FAILED);
        assertThat(exit.cause().orElseThrow())
                .isInstanceOf(TooManyRestartsException.class)
                .hasMessageContainingAll("app", "inner", "2 restarts in 1 h")
                .hasCauseInstanceOf(TooManyRestartsException.class)
                .hasRootCauseMessage("broken");
        assertThat(told).as("three times the tree, twice each").hasSize(6);
    }

    @Test
    void children_come_and_go_at_run_time() throws Exception {
        try (Supervisor app = oneForOne().start()) {
            assertThat(app.countChildren()).isEqualTo(new ChildCounts(0, 0, 0, 0));
            app.add(teller("a"));
            app.terminate("a");
            app.restart("a");
            app.terminate("a");
            app.delete("a");
            app.add(teller("a"));
        }
        assertThat(told).containsExactly("+a", "-a", "+a", "-a", "+a", "-a");
    }

    @Test
    void the_last_significant_child_takes_the_supervisor_with_it() throws Exception {
        ChildSpec job = task("job", () -> {}).restart(Restart.ON_FAILURE).significant();
        Supervisor app = oneForOne(teller("a"), job)
                .automaticShutdown(AutomaticShutdown.ALL)
                .start();
        assertThat(end(app)).isEqualTo(Exit.completed());
        assertThat(told).containsExactly("+a", "-a");
    }

    @Test
    void closing_is_idempotent_and_keeps_the_interrupt_flag() throws Exception {
        Supervisor app = oneForOne(loop("a")).start();
        Thread.currentThread().interrupt();
        app.close();
        assertThat(Thread.interrupted()).isTrue();
        app.close();
        assertThat(app.countChildren()).isEqualTo(new ChildCounts(1, 0, 0, 1));
    }

    @Test
    void a_child_that_closes_its_supervisor_does_not_wait_for_itself() throws Exception {
        CompletableFuture<Supervisor> self = new CompletableFuture<>();
        Supervisor app = oneForOne(tree("inner", oneForOne(task("a", () -> {
                    self.get().close();
                    told.add("went on");
                }))))
                .start();
        self.complete(app);
        assertThat(end(app)).isEqualTo(Exit.stopped());
        assertThat(next()).isEqualTo("went on");
    }

    @Test
    void who_is_told_of_the_end_may_block() throws Exception {
        Supervisor app = oneForOne(tree("inner", oneForOne(loop("a")))).start();
        CompletableFuture<Thread> where = new CompletableFuture<>();
        app.ended().thenRun(() -> where.complete(Thread.currentThread()));
        app.close();
        assertThat(where.get(120, SECONDS).getName()).isEqualTo("root-ended");
    }

    @Nested
    class ChildrenThatHang {
        private final CountDownLatch release = new CountDownLatch(1);

        private ChildSpec undead(String id) {
            return task(id, () -> {
                        while (release.getCount() > 0) {
                            try {
                                release.await();
                            } catch (InterruptedException e) {
                                told.add("ignored by " + id);
                            }
                        }
                    })
                    .shutdown(Shutdown.kill());
        }

        @Test
        @Tag("slow")
        void one_that_ignores_its_kill_is_reported_and_holds_up_nobody_else() throws Exception {
            SupervisorSpec inner = oneForOne(teller("a"), undead("b"));
            Supervisor app =
                    oneForOne(teller("c"), tree("inner", inner)).name("app").start();
            assertThatExceptionOfType(KillIgnoredException.class)
                    .isThrownBy(app::close)
                    .withMessageContainingAll("child inner", "supervisor app");
            assertThat(told).contains("+a", "+c", "-a", "-c");
            assertThat(app.ended().toCompletableFuture()).as("something runs").isNotDone();
            release.countDown();
            assertThat(end(app)).isEqualTo(Exit.stopped());
        }

        @Test
        void a_start_that_hangs_is_called_off_by_an_interrupt_of_the_starter() throws Exception {
            CountDownLatch reached = new CountDownLatch(1);
            ChildSpec hangs = ChildSpec.of("hangs", () -> {
                reached.countDown();
                never.await();
                throw new AssertionError();
            });
            CompletableFuture<Throwable> thrown = new CompletableFuture<>();
            Thread starter = new Thread(() -> {
                try (Supervisor app =
                        oneForOne(teller("a"), tree("inner", oneForOne(hangs))).start()) {
                    thrown.complete(new AssertionError(app));
                } catch (Throwable t) {
                    thrown.complete(t);
                }
            });
            starter.start();
            assertThat(reached.await(120, SECONDS)).isTrue();
            starter.interrupt();
            assertThat(thrown.get(120, SECONDS)).isInstanceOf(InterruptedException.class);
            assertThat(told).containsExactly("+a", "-a");
        }

        @Test
        void a_start_that_hangs_in_a_restart_does_not_hold_up_the_stop() throws Exception {
            AtomicInteger starts = new AtomicInteger();
            CountDownLatch reached = new CountDownLatch(1);
            ChildSpec hangs = ChildSpec.of("b", () -> {
                if (starts.getAndIncrement() > 0) {
                    reached.countDown();
                    never.await();
                }
                return task("b", () -> {}).start().start();
            });
            Supervisor app = oneForOne(teller("a"), hangs).start();
            assertThat(reached.await(120, SECONDS)).isTrue();
            app.close();
            assertThat(told).containsExactly("+a", "-a");
        }
    }

    @Nested
    class BadInput {
        @Test
        void a_tree_may_be_empty_since_children_can_be_added() throws Exception {
            try (Supervisor app = restForOne().start()) {
                assertThat(app.whichChildren()).isEmpty();
            }
        }

        @Test
        void two_children_of_one_id_are_refused_at_once() {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> oneForOne(loop("a"), loop("a")))
                    .withMessageContaining("id a");
        }

        @Test
        void nulls_are_refused_at_once() {
            assertThatNullPointerException().isThrownBy(() -> oneForOne((ChildSpec) null));
            assertThatNullPointerException().isThrownBy(() -> service("a", (Service<?>) null));
            assertThatNullPointerException().isThrownBy(() -> tree("a", null));
        }

        @Test
        void a_factory_that_returns_null_fails_the_start() {
            assertThatExceptionOfType(StartFailedException.class)
                    .isThrownBy(() -> oneForOne(service("a", () -> null)).start())
                    .withMessageContainingAll("Child a", "supervisor root")
                    .withStackTraceContaining(
                            "The factory returned null. Return the object that Highlander should close when the service stops.");
        }

        @Test
        void a_factory_that_throws_an_error_fails_the_start_with_it_after_the_others_were_stopped() {
            LinkageError error = new LinkageError("no such method");
            ChildSpec broken = service("c", () -> {
                throw error;
            });
            assertThatExceptionOfType(StartFailedException.class)
                    .isThrownBy(
                            () -> oneForOne(teller("a"), teller("b"), broken).start())
                    .withCause(error);
            assertThat(told).containsExactly("+a", "+b", "-b", "-a");
        }

        @Test
        void a_tree_within_that_cannot_be_started_tells_who_is_to_blame() {
            ChildSpec broken = service("c", () -> {
                throw new IllegalStateException("no port");
            });
            assertThatExceptionOfType(StartFailedException.class)
                    .isThrownBy(() -> oneForOne(teller("a"), tree("inner", oneForOne(teller("b"), broken)))
                            .name("app")
                            .start())
                    .withMessageContainingAll("Child inner", "supervisor app")
                    .withStackTraceContaining("Child c of supervisor inner could not be started.")
                    .withRootCauseInstanceOf(IllegalStateException.class);
            assertThat(told).containsExactly("+a", "+b", "-b", "-a");
        }

        @Test
        void a_spec_may_be_used_in_two_places() throws Exception {
            ChildSpec a = teller("a");
            SupervisorSpec both = oneForOne(tree("x", oneForOne(a)), tree("y", oneForOne(a)));
            try (Supervisor app = both.start();
                    Supervisor another = both.start()) {
                assertThat(app.countChildren()).isEqualTo(another.countChildren());
                assertThat(told).containsExactly("+a", "+a", "+a", "+a");
            }
        }

        @Test
        void nothing_is_started_after_the_close() throws Exception {
            Supervisor app = oneForOne(loop("a")).name("app").start();
            app.close();
            assertThatIllegalStateException()
                    .isThrownBy(() -> app.add(loop("b")))
                    .withMessage("Supervisor app has ended. Start another one.");
            assertThatIllegalStateException().isThrownBy(() -> app.restart("a"));
            assertThatIllegalStateException().isThrownBy(() -> app.delete("a"));
            assertThatIllegalStateException().isThrownBy(() -> app.terminate("a"));
            assertThatNullPointerException().isThrownBy(() -> app.add(null));
        }

        @Test
        void a_significant_child_that_could_never_count_is_refused() throws Exception {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> oneForOne(loop("a").significant()))
                    .withMessageContaining("is significant but always restarted");
            SupervisorSpec spec = oneForOne(loop("a").restart(Restart.NEVER).significant());
            assertThatIllegalArgumentException()
                    .isThrownBy(spec::start)
                    .withMessageContaining("never shuts itself down");
            assertThatIllegalArgumentException().isThrownBy(() -> tree("tree", spec));
            try (Supervisor app = oneForOne().start()) {
                assertThatIllegalArgumentException()
                        .isThrownBy(
                                () -> app.add(loop("a").restart(Restart.NEVER).significant()));
            }
        }

        @Test
        void an_intensity_out_of_range_is_refused() {
            SupervisorSpec spec = oneForOne();
            assertThatIllegalArgumentException().isThrownBy(() -> spec.maxRestarts(-1, Duration.ofSeconds(1)));
            assertThatIllegalArgumentException().isThrownBy(() -> spec.maxRestarts(1, Duration.ZERO));
            assertThatIllegalArgumentException().isThrownBy(() -> spec.maxRestarts(1, Duration.ofDays(2)));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> spec.maxRestarts(1, Duration.ofSeconds(Long.MAX_VALUE)));
            assertThatIllegalArgumentException().isThrownBy(() -> spec.maxRestarts(1, Duration.ofSeconds(-1)));
            assertThatIllegalArgumentException().isThrownBy(() -> spec.name(" "));
            assertThatNullPointerException().isThrownBy(() -> spec.maxRestarts(1, null));
            assertThatNullPointerException().isThrownBy(() -> spec.automaticShutdown(null));
            assertThatNullPointerException().isThrownBy(() -> spec.name(null));
            assertThatIllegalArgumentException().isThrownBy(() -> Shutdown.grace(Duration.ofSeconds(Long.MAX_VALUE)));
            assertThatNullPointerException().isThrownBy(() -> Shutdown.grace(null));
        }
    }
}
