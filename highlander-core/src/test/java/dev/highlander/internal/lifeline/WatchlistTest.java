package dev.highlander.internal.lifeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchlistTest {
    private static final ProcessInstanceId GUARD = ProcessInstanceId.random();
    private static final ProcessInstanceId NODE = ProcessInstanceId.random();
    private static final String ALONE = NODE.hex() + " 10.0.0.5:7001";
    private static final String BOTH = GUARD.hex() + " 10.0.0.5:7000," + ALONE;

    private final Watchlist list = new Watchlist();

    @Test
    void a_text_is_dead_only_with_its_last_process_and_only_once() {
        assertThat(list.replace(Set.of(BOTH), run -> false)).isEmpty();

        assertThat(list.certified(GUARD)).isEmpty();
        assertThat(list.processes()).extracting(Announcement::process).containsExactly(NODE);
        assertThat(list.certified(NODE)).containsExactly(BOTH);
        assertThat(list.certified(NODE)).isEmpty();
        assertThat(list.replace(Set.of(BOTH), run -> true)).isEmpty();
    }

    @Test
    void the_death_of_a_node_leaves_the_text_with_its_guard_alive() {
        list.replace(Set.of(BOTH, ALONE), run -> false);

        assertThat(list.certified(NODE)).containsExactly(ALONE);
    }

    @Test
    void a_new_text_counts_earlier_certificates() {
        assertThat(list.replace(Set.of(BOTH, ALONE), NODE::equals)).containsExactly(ALONE);
        assertThat(list.certified(GUARD)).containsExactly(BOTH);
    }

    @Test
    void a_text_that_is_no_longer_watched_is_not_reported() {
        list.replace(Set.of(ALONE), run -> false);
        list.replace(Set.of(), run -> false);

        assertThat(list.processes()).isEmpty();
        assertThat(list.certified(NODE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {",", ",abc 10.0.0.5:1", " more", ",00112233445566778899aabbccddeeff db:1"})
    void a_text_with_an_unreadable_process_is_never_dead(String rest) {
        assertThat(list.replace(Set.of(ALONE + rest, ""), run -> true)).isEmpty();
        assertThat(list.certified(NODE)).isEmpty();
        assertThat(list.covered(Set.of(NODE))).isZero();
    }

    @Test
    void a_text_is_covered_while_all_its_processes_answer() {
        list.replace(Set.of(BOTH), run -> false);

        assertThat(list.covered(Set.of(NODE))).isZero();
        assertThat(list.covered(Set.of(NODE, GUARD))).isEqualTo(1);
    }
}
