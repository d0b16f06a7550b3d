package dev.highlander.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.RunRequestMessage.Answer;
import dev.highlander.internal.job.RunRequestMessage.Decision;
import dev.highlander.internal.job.RunRequestMessage.Echo;
import dev.highlander.internal.job.RunRequestMessage.Find;
import dev.highlander.internal.job.RunRequestMessage.Kept;
import dev.highlander.internal.job.RunRequestMessage.Offer;
import dev.highlander.internal.job.RunRequestMessage.Proof;
import dev.highlander.internal.job.RunRequestMessage.Start;
import dev.highlander.internal.job.RunRequestMessage.Stop;
import dev.highlander.internal.job.RunRequestMessage.Ticket;
import dev.highlander.internal.job.RunRequestMessage.Trouble;
import dev.highlander.internal.job.RunRequestMessage.Waiting;
import dev.highlander.internal.job.record.RunId;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The file has the format between nodes, so never change a line or its meaning here. A new kind of message gets a new line. */
class RunRequestMessageTest {
    private static final Key KEY = Key.of("billing");
    private static final String JOB = "send invoices";
    private static final Stop STOP =
            new Stop("7", new Ticket("8", 5), KEY, JOB, Proof.RECORD, "anna", new RunId(3, 60_000, 2));

    @Test
    void nodes_of_all_versions_understand_each_other() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("src/test/resources/promises/run-now.txt"));
        List<RunRequestMessage> meanings = List.of(
                new Answer("7", KEY, JOB, Decision.STORE_FAILED, "No table."),
                new Echo("9"),
                new Find("7", Optional.of(KEY)),
                new Find("7", Optional.empty()),
                new Offer("7", new Ticket("8", -5), "web:1", KEY, JOB, false, Kept.NOT_YET, Optional.empty()),
                new Start("7", new Ticket("8", 5), KEY, JOB, Proof.RECORD, "anna on ops-1"),
                new Offer("7", new Ticket("8", 5), "web:1", KEY, JOB, true, Kept.STORED, Optional.empty()),
                new Offer("7", new Ticket("8", 5), "web:1", KEY, JOB, true, Kept.STORED, Optional.of(STOP.run())),
                STOP,
                new Answer("7", KEY, JOB, Decision.STOPS, "x"),
                new Answer("7", KEY, JOB, Decision.ENDED, "x"),
                new Answer("7", KEY, JOB, Decision.NOT_RUNNING, "x"),
                new Trouble("7", "web:1", "No table."),
                new Waiting(KEY, JOB));

        assertThat(RunRequestMessage.parse(String.join(";", lines))).isEqualTo(meanings);
        assertThat(meanings.stream().map(RunRequestMessage::write)).isEqualTo(lines);
    }

    @Test
    void a_stored_stop_has_a_start_so_that_no_reader_takes_it_for_a_damaged_job() {
        assertThat(RunRequestMessage.parse(STOP.recordText())).hasExactlyElementsOfTypes(Stop.class, Start.class);
    }

    @Test
    void broken_messages_and_control_characters_are_left_out() {
        assertThat(RunRequestMessage.parse("job-start 7 8 5 billing;job-start 7 8 x billing a none anna"
                        + ";job-start 7 8 5 billing a none an%0Ana;job-start 7 8 5 billing  none anna"
                        + ";job-answer 7 billing  begins ;job-offer 7 8 5 w%1Beb billing a here told idle"))
                .isEmpty();
    }
}
