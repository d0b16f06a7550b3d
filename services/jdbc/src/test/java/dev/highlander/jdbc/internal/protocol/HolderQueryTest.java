package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.SimJudge;
import dev.highlander.explore.StepLimit;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The database undoes the question who holds a key, because of a deadlock for instance. */
final class HolderQueryTest {
    private final StepLimit steps = new StepLimit();
    private final TableProtocol protocol = new TableProtocol(new TableRules(Lease.DEFAULT), () -> "run");
    private final SimTables tables = new SimTables(new Mistakes(), false, Lease.DEFAULT.nanos(), new SimJudge());
    private final List<Action> answers = new ArrayList<>();
    private long now = 1;
    private int asked;

    private void on(Event event) {
        steps.count();
        for (Action action : protocol.on(event, new Moment(now, 0, now / 1000))) {
            if (action instanceof Action.Send send) {
                Reply reply = tables.execute(send.request(), Set.copyOf(tables.lives()), now);
                boolean undone = send.request() instanceof Request.Ask && ++asked == 1;
                on(new Event.Replied(send.number(), undone ? new Reply.Undone() : reply));
            } else if (action instanceof Action.Answer) {
                answers.add(action);
            }
        }
    }

    @Test
    void an_undone_query_is_sent_again() {
        on(new Event.Ask(new Request.Ask(7, "key")));
        while (asked < 2 && now < Lease.DEFAULT.nanos()) {
            now = protocol.wakeAt();
            on(new Event.Wake());
        }

        assertThat(answers).containsExactly(new Action.Answer(7, new Reply.Held(Optional.empty())));
    }
}
