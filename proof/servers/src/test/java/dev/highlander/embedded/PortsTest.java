package dev.highlander.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * A process that is being started may inherit the socket that probes a port. If that socket listened, a server could not bind the
 * port, but would seem to be up.
 */
@EnabledOnOs(OS.LINUX)
class PortsTest {
    @Test
    void a_look_at_a_port_leaves_it_free_while_processes_are_started() throws Exception {
        int port = Ports.take();
        FutureTask<Void> starts = new FutureTask<>(() -> {
            for (int i = 0; i < 50; i++) {
                new ProcessBuilder("true").start().waitFor();
            }
            return null;
        });

        new Thread(starts, "starts processes").start();

        while (!starts.isDone()) {
            assertThat(Ports.isFree(port)).isTrue();
        }
        starts.get();
    }
}
