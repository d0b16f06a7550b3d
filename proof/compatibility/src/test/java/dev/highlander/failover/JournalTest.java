package dev.highlander.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JournalTest {
    private static List<String> violationsWith(String line) {
        Journal journal = new Journal();
        journal.append("long a noon/1 10 10 STEP\nlong a noon/1 10 2");
        journal.append("0 STEP\n" + line + "\n");
        return journal.violations();
    }

    @Test
    void a_later_retry_and_another_job_of_the_same_node_are_allowed() {
        assertThat(violationsWith("long b noon/2 21 30 DONE")).isEmpty();
        assertThat(violationsWith("brief a noon/1 15 15 DONE")).isEmpty();
    }

    @Test
    void a_second_run_or_a_second_node_at_once_is_found() {
        assertThat(violationsWith("long a noon/2 19 30 DONE")).hasSize(1);
        assertThat(violationsWith("brief b noon/1 15 15 DONE")).hasSize(1);
    }

    @Test
    void a_repeated_try_is_found() {
        assertThat(violationsWith("long b noon/1 21 30 DONE")).hasSize(1);
    }
}
