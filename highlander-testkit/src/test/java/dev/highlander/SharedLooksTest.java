package dev.highlander;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.reservation.Reservation;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A look for unmarked nodes reads the locks of all keys, so a node with many jobs must not send one for each run. */
class SharedLooksTest {
    private final ReservingStage stage = new ReservingStage();
    /** A moment at which all keys look. The next one comes 2 s later. */
    private final Instant moment = stage.time.instant().plusNanos(ofSeconds(10).toNanos() - stage.time.nanos());
    /** Whether each run had its reservation when it began. */
    private final List<Boolean> reserved = new CopyOnWriteArrayList<>();

    /** Opens a job with one tick, {@code millis} after the moment. */
    private void schedule(int number, long millis) {
        String name = "job-" + number;
        String id = Reservation.idOf(Key.of(name));
        Instant tick = moment.plusMillis(millis);
        Schedule once = Schedule.calendar("once", after -> Optional.of(tick).filter(after::isBefore));
        stage.node.schedule(
                name,
                once,
                run -> reserved.add(!Reservation.stored(Key.of(name), stage.shelf.records.getOrDefault(id, ""))
                        .isFree()));
    }

    /** Two jobs are due at these times. With the others, the node shares a look for 200 ms. */
    private void scheduleTwoOfMany(long first, long second) {
        schedule(0, first);
        schedule(1, second);
        for (int number = 2; number <= 100; number++) {
            schedule(number, Duration.ofDays(1).toMillis());
        }
    }

    private void advanceTo(long millis) {
        stage.time.advance(Duration.between(stage.time.instant(), moment.plusMillis(millis)));
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 200})
    void the_work_of_the_looks_does_not_grow_with_the_square_of_the_jobs(int jobs) {
        for (int number = 0; number < jobs; number++) {
            schedule(number, 1 + number * 1000L / jobs);
        }
        advanceTo(0);
        int before = stage.shelf.looks.get();

        advanceTo(1500);

        assertThat(reserved).hasSize(jobs).containsOnly(true);
        assertThat((stage.shelf.looks.get() - before) * jobs)
                .as("the locks that all looks read")
                .isBetween(jobs, 600);
    }

    @Test
    void a_node_with_few_jobs_looks_before_each_run() {
        schedule(0, 100);
        schedule(1, 110);
        advanceTo(105);
        stage.shelf.unmarked = List.of("older");
        advanceTo(500);

        assertThat(reserved).containsExactly(true, false);
    }

    @Test
    void a_look_serves_no_run_after_the_next_common_moment() {
        scheduleTwoOfMany(1950, 2050);
        advanceTo(1990);
        stage.shelf.unmarked = List.of("older");
        advanceTo(2500);

        assertThat(reserved).containsExactly(true, false);
    }

    @Test
    void a_look_serves_no_run_after_a_reconnect() {
        scheduleTwoOfMany(100, 200);
        advanceTo(150);
        stage.locks.cutOff();
        stage.shelf.unmarked = List.of("older");
        stage.locks.reconnect();
        advanceTo(500);

        assertThat(reserved).containsExactly(true, false);
    }

    @Test
    void a_shared_look_that_has_found_an_unmarked_node_permits_no_reservation() {
        scheduleTwoOfMany(100, 200);
        stage.shelf.unmarked = List.of("older");
        advanceTo(150);
        int before = stage.shelf.looks.get();
        advanceTo(500);

        assertThat(reserved).containsExactly(false, false);
        assertThat(stage.shelf.looks).hasValue(before);
    }
}
