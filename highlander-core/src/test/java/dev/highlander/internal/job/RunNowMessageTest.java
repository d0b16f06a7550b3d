package dev.highlander.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.RunNowMessage.Answer;
import dev.highlander.internal.job.RunNowMessage.Echo;
import dev.highlander.internal.job.RunNowMessage.Find;
import dev.highlander.internal.job.RunNowMessage.Kept;
import dev.highlander.internal.job.RunNowMessage.Offer;
import dev.highlander.internal.job.RunNowMessage.Proof;
import dev.highlander.internal.job.RunNowMessage.Start;
import dev.highlander.internal.job.RunNowMessage.Stop;
import dev.highlander.internal.job.RunNowMessage.Ticket;
import dev.highlander.internal.job.RunNowMessage.Trouble;
import dev.highlander.internal.job.RunNowMessage.Verdict;
import dev.highlander.internal.job.record.RunId;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The file has what earlier versions say: never change a line or its meaning here. A new kind of message gets a new line. */
class RunNowMessageTest {
    private static final Key KEY = Key.of("billing");
    private static final String JOB = "send invoices";
    private static final Stop STOP =
            new Stop("7", new Ticket("8", 5), KEY, JOB, Proof.RECORD, "anna", new RunId(3, 60_000, 2));

    @Test
    void nodes_of_all_versions_understand_each_other() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("src/test/resources/promises/run-now.txt"));
        List<RunNowMessage> meanings = List.of(
                new Answer("7", KEY, JOB, Verdict.STORE_FAILED, "No table."),
                new Echo("9"),
                new Find("7", Optional.of(KEY)),
                new Find("7", Optional.empty()),
                new Offer("7", new Ticket("8", -5), "web:1", KEY, JOB, false, Kept.NOT_YET, false, Optional.empty()),
                new Offer("7", new Ticket("8", 5), "web:1", KEY, JOB, true, Kept.STORED, false, Optional.empty()),
                new Start("7", new Ticket("8", 5), KEY, JOB, Proof.RECORD, "anna on ops-1"),
                new Offer("7", new Ticket("8", 5), "web:1", KEY, JOB, true, Kept.STORED, true, Optional.empty()),
                new Offer("7", new Ticket("8", 5), "web:1", KEY, JOB, true, Kept.STORED, true, Optional.of(STOP.run())),
                STOP,
                new Answer("7", KEY, JOB, Verdict.STOPS, "x"),
                new Answer("7", KEY, JOB, Verdict.ENDED, "x"),
                new Answer("7", KEY, JOB, Verdict.NOT_RUNNING, "x"),
                new Trouble("7", "web:1", "No table."));

        assertThat(RunNowMessage.parse(String.join(";", lines))).isEqualTo(meanings);
        assertThat(meanings.stream().map(RunNowMessage::write)).isEqualTo(lines);
    }

    @Test
    void a_stored_stop_has_a_start_so_that_no_reader_takes_it_for_a_damaged_job() {
        assertThat(RunNowMessage.parse(STOP.recordText())).hasExactlyElementsOfTypes(Stop.class, Start.class);
    }

    @Test
    void broken_messages_and_control_characters_are_left_out() {
        assertThat(RunNowMessage.parse("job-start 7 8 5 billing;job-start 7 8 x billing a none anna"
                        + ";job-start 7 8 5 billing a none an%0Ana;job-start 7 8 5 billing  none anna"
                        + ";job-answer 7 billing  begins ;job-offer 7 8 5 w%1Beb billing a here told"))
                .isEmpty();
    }
}
