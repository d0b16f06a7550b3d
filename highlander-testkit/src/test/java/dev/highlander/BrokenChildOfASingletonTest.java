package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.supervisor.BrokenChild;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Flaw;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * The key of a started child is kept until the child is seen to have ended, whatever its methods do. A cancelled stage does not prove
 * an end, and a child whose stop throws is killed even if its grace is unlimited.
 */
class BrokenChildOfASingletonTest {
    private final Stage stage = Stage.simpleWithLease();
    private final List<String> asked = new ArrayList<>();
    private final CompletableFuture<Exit> ended = new CompletableFuture<>();

    private class Sound implements Child {
        @Override
        public CompletionStage<Exit> ended() {
            return ended;
        }

        @Override
        public void stop(StopReason why, long killBy) {
            asked.add("stop");
        }

        @Override
        public void kill(StopReason why) {
            asked.add("kill");
        }
    }

    @TestFactory
    Stream<DynamicTest> a_child_that_cannot_be_looked_after_is_killed_and_its_key_kept_until_its_end_is_seen() {
        return Flaw.all().stream()
                .map(flaw -> DynamicTest.dynamicTest(flaw.name(), () -> {
                    Stage each = Stage.simple();
                    List<BrokenChild> started = new ArrayList<>();
                    Singleton singleton = each.start(ChildSpec.of("child", () -> {
                        BrokenChild child = new BrokenChild();
                        flaw.make().accept(child);
                        started.add(child);
                        return child;
                    }));
                    each.locks.grant(Stage.KEY);
                    each.time.advance(Duration.ofDays(1));
                    assertThat(started).hasSize(1);
                    assertThat(started.get(0).asked).containsExactly("kill");
                    assertThat(singleton.state()).isEqualTo(State.STUCK);
                    assertThat(each.hold().isReleased()).isFalse();
                    assertThat(each.heard)
                            .anySatisfy(step -> assertThat(step.toString())
                                    .contains("STOPPING, FAILED")
                                    .contains("The child child is killed, because its "
                                            + flaw.name().split(" ", 2)[0] + " failed"));

                    started.get(0).ended.complete(Exit.stopped());
                    each.time.runUntilIdle();
                    assertThat(each.hold().isReleased()).isEqualTo(flaw.endIsSeen());
                }));
    }

    @Test
    void the_hooks_of_a_child_that_is_killed_at_once_are_run() {
        List<String> order = new ArrayList<>();
        stage.start(stage.highlander.child("child", term -> {
            term.onStop(why -> order.add("hook"));
            return new Sound() {
                @Override
                public CompletionStage<?> started() {
                    return CompletableFuture.failedFuture(new IllegalStateException("port in use"));
                }
            };
        }));
        stage.locks.grant(Stage.KEY);
        stage.time.runUntilIdle();
        assertThat(order).containsExactly("hook");
        assertThat(asked).containsExactly("kill");
    }

    @Test
    void who_cancels_the_stage_of_the_end_does_not_release_the_key() {
        stage.run(ChildSpec.of("child", Sound::new));
        ended.cancel(true);
        stage.time.runUntilIdle();
        assertThat(stage.hold().isReleased()).isFalse();
    }

    @Test
    void an_end_is_seen_though_other_methods_throw() {
        stage.start(ChildSpec.of("child", () -> new Sound() {
            @Override
            public CompletionStage<?> stuck() {
                throw new IllegalStateException("broken");
            }

            @Override
            public CompletionStage<?> started() {
                throw new IllegalStateException("broken");
            }
        }));
        stage.locks.grant(Stage.KEY);
        stage.time.runUntilIdle();
        assertThat(stage.hold().isReleased()).isFalse();
        ended.complete(Exit.completed());
        stage.time.runUntilIdle();
        assertThat(stage.hold().isReleased()).isTrue();
    }

    @Test
    void a_child_that_cannot_be_asked_is_killed() {
        Singleton singleton = stage.run(ChildSpec.of("child", () -> new Sound() {
                    @Override
                    public void stop(StopReason why, long killBy) {
                        throw new LinkageError("no such method");
                    }

                    @Override
                    public boolean isPrompt() {
                        throw new LinkageError("no such method");
                    }
                })
                .shutdown(Shutdown.forEver()));
        singleton.stepDown(Duration.ZERO);
        stage.time.runUntilIdle();
        assertThat(asked).containsExactly("kill");
    }

    @Test
    void a_close_waits_for_a_child_that_cannot_tell_its_threads() throws Exception {
        Singleton singleton = stage.run(ChildSpec.of("child", () -> new Sound() {
            @Override
            public boolean owns(Thread thread) {
                throw new LinkageError("no such method");
            }

            @Override
            public void stop(StopReason why, long killBy) {
                ended.complete(Exit.stopped());
            }
        }));
        stage.close(singleton);
        assertThat(singleton.state()).isEqualTo(State.CLOSED);
    }
}
