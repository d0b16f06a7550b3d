package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FollowedChildTest {
    private final StubCommand command = new StubCommand();
    private final CompletableFuture<Void> followed = new CompletableFuture<>();
    private final CompletableFuture<Optional<StopReason>> told = new CompletableFuture<>();
    private final FollowedChild child = new FollowedChild(command, new FollowedChild.Follower() {
        @Override
        public CompletionStage<?> ended(Exit exit, Optional<StopReason> asked) {
            told.complete(asked);
            return followed;
        }
    });

    private boolean hasEnded() {
        return child.ended().toCompletableFuture().isDone();
    }

    @Test
    void the_child_has_ended_when_the_follower_is_done() {
        child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        command.end.complete(Exit.stopped());
        assertThat(told).isCompletedWithValue(Optional.of(StopReason.SHUTDOWN));
        assertThat(hasEnded()).isFalse();

        followed.complete(null);

        assertThat(hasEnded()).isTrue();
    }

    @Test
    void a_follower_that_throws_holds_up_nothing() {
        FollowedChild other = new FollowedChild(command, (exit, asked) -> {
            throw new IllegalStateException("x");
        });

        command.end.complete(Exit.completed());

        assertThat(other.ended()).isCompletedWithValue(Exit.completed());
    }

    @ParameterizedTest
    @EnumSource(names = {"LOST", "CONFLICT"})
    void after_a_loss_it_has_ended_with_the_command_and_not_before(StopReason loss) {
        child.stop(loss, Long.MAX_VALUE);
        assertThat(hasEnded()).isFalse();

        command.end.complete(Exit.stopped());

        assertThat(told).isCompletedWithValue(Optional.of(loss));
        assertThat(hasEnded()).isTrue();
    }

    @Test
    void a_loss_while_the_follower_works_does_not_wait_for_it() {
        command.end.complete(Exit.completed());
        assertThat(hasEnded()).isFalse();

        child.stop(StopReason.LOST, Long.MAX_VALUE);

        assertThat(hasEnded()).isTrue();
    }
}
