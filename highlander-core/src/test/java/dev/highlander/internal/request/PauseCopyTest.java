package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.request.PauseCopy.Result;
import dev.highlander.internal.request.StandstillMessage.Begin;
import dev.highlander.internal.request.StandstillMessage.Change;
import dev.highlander.internal.request.StandstillMessage.End;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class PauseCopyTest {
    private static final Begin PAUSE = new Begin(new Standstill(Kind.KEY, "relay", "anna", Instant.EPOCH, false));
    private static final Begin DRAIN = new Begin(new Standstill(Kind.NODE, "web-1", "anna", Instant.EPOCH, false));
    private static final End RESUME = new End(PAUSE.subject(), Instant.EPOCH, "carl");

    private final PauseCopy copy = new PauseCopy();

    private static SharedRecord record(Change change, long version) {
        return new SharedRecord(change.subject().id(), new Stamp(0, version, "a"), StandstillMessage.write(change));
    }

    @Test
    void a_comparison_is_only_for_the_start_until_a_child_may_start_without_it() {
        assertThat(copy.begins(List.of(), 0)).isTrue();

        assertThat(copy.isOnlyForStart(List.of(), PauseCopy.START_NANOS - 1)).isTrue();
        assertThat(copy.isOnlyForStart(List.of(), PauseCopy.START_NANOS)).isFalse();
    }

    @Test
    void a_comparison_is_not_only_for_the_start_once_a_pause_has_arrived() {
        assertThat(copy.begins(List.of(), 0)).isTrue();

        assertThat(copy.isOnlyForStart(List.of(record(PAUSE, 1)), 1)).isFalse();
    }

    @Test
    void only_a_pause_is_copied_and_only_a_later_resume_removes_it() {
        String stored = record(PAUSE, 2).text();

        assertThat(PauseCopy.next("", record(PAUSE, 2))).isEqualTo(stored);
        assertThat(PauseCopy.next("", record(DRAIN, 2))).isEmpty();
        assertThat(PauseCopy.next(stored, record(RESUME, 1))).isEqualTo(stored);
        assertThat(PauseCopy.next(stored, record(RESUME, 3))).isEmpty();
    }

    @Test
    void an_outdated_copy_does_not_revive_a_pause() {
        StandstillMachine machine = new StandstillMachine("7", List.of("web-1"), false, 0);
        machine.restore(List.of(record(PAUSE, 1)), 0);
        assertThat(machine.standstills().all()).containsExactly(PAUSE.what());

        machine.hear(record(RESUME, 2).text(), 0);
        machine.restore(List.of(record(PAUSE, 1)), 0);
        assertThat(machine.standstills().all()).isEmpty();
    }

    @Test
    void a_start_waits_for_the_copy_until_that_hangs_or_fails() {
        assertThat(copy.delaysStart(0)).isTrue();
        assertThat(copy.begins(List.of(), 0)).isTrue();
        assertThat(copy.delaysStart(1)).isTrue();
        assertThat(copy.wakeAt(1)).isEqualTo(PauseCopy.START_NANOS);
        assertThat(copy.delaysStart(PauseCopy.START_NANOS)).isFalse();

        copy.ended(Result.FAILED, 1);
        assertThat(copy.delaysStart(1)).isFalse();
        assertThat(copy.begins(List.of(), 2)).isFalse();
        assertThat(copy.begins(List.of(), 1 + PauseCopy.RETRY_NANOS)).isTrue();
    }

    @Test
    void a_change_during_a_comparison_gets_another_and_then_the_node_is_idle() {
        List<SharedRecord> paused = List.of(record(PAUSE, 1));
        assertThat(copy.begins(List.of(), 0)).isTrue();
        assertThat(copy.begins(paused, 1)).isFalse();
        copy.ended(Result.COPIED, 2);

        assertThat(copy.begins(paused, 2)).isTrue();
        assertThat(copy.delaysAnswer(3)).isTrue();
        assertThat(copy.isCurrent()).isFalse();
        copy.ended(Result.COPIED, 4);

        assertThat(copy.begins(paused, 4)).isFalse();
        assertThat(copy.isCurrent()).isTrue();
        assertThat(copy.wakeAt(4)).isEqualTo(Long.MAX_VALUE);
    }
}
