package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.run.FirstConnection.GivenUp;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FirstConnectionTest {
    private static final Problem PASSWORD = new Problem("AUTHENTICATION", "Wrong.", "Correct it.");
    private static final Problem NOBODY = new Problem("UNREACHABLE", "Nobody.", "Start it.");

    private final FirstConnection first = new FirstConnection(Duration.ofSeconds(30));

    private static boolean isOpen(FirstConnection first) {
        return !first.decided().toCompletableFuture().isDone();
    }

    private static Optional<GivenUp> decided(FirstConnection first) {
        assertThat(isOpen(first)).isFalse();
        return first.decided().toCompletableFuture().join();
    }

    @Test
    void nothing_is_decided_while_it_is_tried() {
        first.condition(Condition.connecting(), false);
        first.condition(Condition.connecting(NOBODY), false);

        assertThat(isOpen(first)).isTrue();
    }

    /** With a lease of a minute, that wait is longer than the limit. */
    @Test
    void a_node_that_only_has_to_wait_has_connected() {
        first.condition(Condition.connecting(new Problem("FIRST_WAIT", "x.", "y.")), false);

        assertThat(decided(first)).isEmpty();
    }

    /** Lock files are ready before the file of the key is opened. */
    @Test
    void a_lock_file_that_this_user_may_not_open_ends_a_run_that_has_just_begun() {
        Condition denied = Condition.refused(new Problem("LOCK_FILE_DENIED", "x.", "y."));
        FirstConnection late = new FirstConnection(Duration.ofSeconds(30));
        first.condition(Condition.ready(), false);
        late.condition(Condition.ready(), false);
        late.timeOut();

        first.condition(denied, false);
        late.condition(denied, false);

        assertThat(first.lockFileDenied()).isCompletedWithValue(new GivenUp(ExitStatus.REFUSED, ""));
        assertThat(late.lockFileDenied()).isNotDone();
    }

    @Test
    void a_refusal_ends_it_at_once() {
        first.condition(Condition.refused(PASSWORD), false);

        assertThat(decided(first)).contains(new GivenUp(ExitStatus.REFUSED, ""));
    }

    @Test
    void a_refusal_that_passes_by_itself_is_waited_out() {
        first.condition(Condition.refused(new Problem("FULL", "x.", "y.")), true);
        assertThat(isOpen(first)).isTrue();

        first.condition(Condition.ready(), false);
        assertThat(decided(first)).isEmpty();
    }

    @Test
    void when_the_time_is_over_it_ends_with_the_last_problem() {
        first.condition(Condition.connecting(NOBODY), false);
        first.timeOut();

        assertThat(decided(first))
                .contains(new GivenUp(
                        ExitStatus.UNAVAILABLE,
                        "gave up, since the lock service could not be used within 30 s [UNREACHABLE]. Fix that, or"
                                + " give --connect-timeout more time, or 0 to try for ever."));
    }

    @Test
    void a_service_that_never_answered_has_no_problem_to_name() {
        first.timeOut();

        assertThat(decided(first).orElseThrow().message())
                .contains("could not be used within 30 s, and gave no reason. Give --connect-timeout");
    }

    @Test
    void once_connected_nothing_ends_it() {
        first.condition(Condition.ready(), false);

        first.condition(Condition.connecting(NOBODY), false);
        first.condition(Condition.refused(PASSWORD), false);
        first.timeOut();

        assertThat(decided(first)).isEmpty();
    }

    @Test
    void without_a_limit_it_is_tried_for_ever_refused_or_not() {
        FirstConnection forEver = new FirstConnection(Duration.ZERO);
        forEver.begin();
        forEver.condition(Condition.refused(PASSWORD), false);

        assertThat(isOpen(forEver)).isTrue();
    }

    @Test
    void the_time_counts_from_the_beginning() throws Exception {
        FirstConnection brief = new FirstConnection(Duration.ofMillis(1));
        brief.begin();

        assertThat(brief.decided().toCompletableFuture().get(120, TimeUnit.SECONDS))
                .map(GivenUp::status)
                .contains(ExitStatus.UNAVAILABLE);
    }
}
