package dev.highlander.store.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.store.internal.session.Troubles.Kind;
import dev.highlander.store.spi.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class TroublesTest {
    @Test
    void each_cause_of_an_outage_is_logged_once_and_again_in_the_next_outage() {
        List<String> logged = new ArrayList<>();
        Thread test = Thread.currentThread();
        Logger logger = Logger.getLogger("dev.highlander.lock");
        logger.setFilter(line ->
                line.getLongThreadID() != test.threadId() || logged.add(((Problem) line.getParameters()[0]).what()));
        try {
            Troubles troubles = new Troubles("the store", false);
            for (String cause : List.of("Refused.", "Refused.", "Unknown host.", "Refused.", "Unknown host.")) {
                troubles.note(Kind.VIEW, outage(cause));
                troubles.note(Kind.HEARTBEAT, outage(cause));
            }
            troubles.note(Kind.VIEW, null);
            troubles.note(Kind.HEARTBEAT, null);
            troubles.note(Kind.VIEW, outage("Refused."));
        } finally {
            logger.setFilter(null);
        }

        assertThat(logged).containsExactly("Refused.", "Unknown host.", "Refused.");
    }

    private static StoreException outage(String cause) {
        return StoreException.outage(new Problem("UNREACHABLE", cause, "Wait."), null);
    }
}
