package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.FirstHandover.End;
import dev.highlander.drills.FirstHandover.Way;
import dev.highlander.drills.NodeArguments.Mode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("drills")
class FirstHandoverIT {
    /** Says nothing about speed, because people read the figures on a quiet machine. */
    @Test
    void every_way_hands_over_and_has_its_row() throws InterruptedException {
        Program byHand = new Program.OfClass(NaiveNode.class, Mode.TASK, 96, false);
        List<Way> ways = List.of(
                new Way("by hand, stopped", byHand, End.STOP, true, true),
                new Way("stopped", new Program.OfClass(DrillNode.class, Mode.TASK, 96, true), End.STOP, false, true),
                new Way("by hand, killed", byHand, End.KILL, true, true),
                new Way(
                        "killed",
                        new Program.OfClass(DrillNode.class, Mode.LISTENING_TASK, 96, true),
                        End.KILL,
                        false,
                        true));

        String table = FirstHandover.run(ways, 20, Drills.logs("first-handover"));
        System.out.println(table);

        String time = " \\d+(\\.\\d)? \\|";
        String itself = " 1\\.00 \\|" + time + "( – \\|){5} \\d+ \\|";
        // On a busy machine, a stage may end a little before it begins: its two lines come from different threads.
        String stage = " -?\\d+(\\.\\d)? \\|";
        assertThat(table.lines().skip(2))
                .hasSize(4)
                .satisfiesExactly(
                        row -> assertThat(row).matches("\\| by hand, stopped \\|" + time.repeat(3) + itself),
                        row -> assertThat(row)
                                .matches("\\| stopped \\|" + time.repeat(3) + " [\\d.]+ \\|( – \\||" + stage
                                        + "){5}( \\d+ \\|){2}"),
                        row -> assertThat(row).matches("\\| by hand, killed \\|" + time.repeat(3) + itself),
                        row -> assertThat(row)
                                .matches("\\| killed \\|" + time.repeat(3) + " [\\d.]+ \\|" + stage.repeat(5)
                                        + "( \\d+ \\|){2}"));
    }
}
