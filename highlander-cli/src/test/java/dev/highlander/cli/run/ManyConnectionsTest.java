package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Whoever could reach the port of {@code --http} once could have the command killed where few files may be open: connections
 * took all descriptors, and highlander needs one to tell the guard that the command may run on.
 */
class ManyConnectionsTest {
    private final List<Socket> open = new ArrayList<>();

    @AfterEach
    void hangUp() throws IOException {
        for (Socket socket : open) {
            socket.close();
        }
    }

    @Test
    void the_oldest_is_closed_when_there_are_too_many() throws Exception {
        InetAddress here = InetAddress.getLoopbackAddress();
        StatusServer server = StatusServer.open(new InetSocketAddress(here, 0));
        int port = URI.create(server.address()).getPort();

        for (int i = 0; i < 80; i++) {
            open.add(new Socket(here, port));
        }

        Socket first = open.get(0);
        first.setSoTimeout(8_000); // less than what an idle one has
        assertThat(first.getInputStream().read()).isEqualTo(-1);
    }
}
