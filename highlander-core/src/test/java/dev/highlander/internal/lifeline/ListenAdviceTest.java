package dev.highlander.internal.lifeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spi.Listen;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

class ListenAdviceTest {
    @Test
    void the_advice_to_listen_is_given_once_and_not_on_windows_which_refuses_the_setting() throws Exception {
        assertThat(adviceFor("advised", false, true)).hasSize(OS.WINDOWS.isCurrentOs() ? 0 : 1);
    }

    @Test
    void a_node_whose_only_singleton_may_outlive_its_process_gets_no_advice() throws Exception {
        assertThat(adviceFor("with-a-command", false)).isEmpty();
    }

    private static synchronized List<String> adviceFor(String name, boolean... diesWithProcess) throws Exception {
        Logger log = Logger.getLogger("dev.highlander.advice");
        List<String> lines = new CopyOnWriteArrayList<>();
        log.setFilter(line -> !line.getMessage().contains(name) || lines.add(line.getMessage()));
        try (Watching node = new Watching(name, Listen.OFF, Lease.DEFAULT)) {
            for (boolean dies : diesWithProcess) {
                assertThat(node.lifelines.covers(new Idle(dies))).isFalse();
            }
            node.lifelines.settles();
            node.lifelines.settles();
        } finally {
            log.setFilter(null);
        }
        return lines;
    }

    private record Idle(boolean diesWithProcess) implements Claimant {
        @Override
        public void granted(Hold hold) {}

        @Override
        public void startable(Hold hold) {}

        @Override
        public void lost(Hold hold, Loss why) {}
    }
}
