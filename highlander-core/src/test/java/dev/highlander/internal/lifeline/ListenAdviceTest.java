package dev.highlander.internal.lifeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import dev.highlander.spi.Listen;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

class ListenAdviceTest {
    @Test
    void the_advice_to_listen_is_given_once_and_not_on_windows_which_refuses_the_setting() throws Exception {
        Logger log = Logger.getLogger("dev.highlander.advice");
        List<String> lines = new CopyOnWriteArrayList<>();
        log.setFilter(line -> !line.getMessage().contains("advised") || lines.add(line.getMessage()));
        try (Watching node = new Watching("advised", Listen.OFF, Lease.DEFAULT)) {
            node.lifelines.settles();
            node.lifelines.settles();
        } finally {
            log.setFilter(null);
        }

        assertThat(lines).hasSize(OS.WINDOWS.isCurrentOs() ? 0 : 1);
    }
}
