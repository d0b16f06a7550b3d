package dev.highlander.redis.internal;

import static dev.highlander.redis.internal.Fixture.failure;
import static dev.highlander.store.spi.Store.LOCKS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.RedisServer;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A proxy passes all commands but {@code SUBSCRIBE} to a real server. */
@Tag("thorough")
class ProxyWithoutSubscribeTest {
    @RegisterExtension
    final Fixture fixture = new Fixture();

    @Test
    void the_problem_names_the_command_if_the_proxy_hangs_up() throws IOException {
        assertNamesCommand("");
    }

    @Test
    void the_problem_names_the_command_if_the_proxy_answers_with_an_error() throws IOException {
        assertNamesCommand("-ERR unsupported command 'subscribe'\r\n");
    }

    private void assertNamesCommand(String answer) throws IOException {
        RedisServer server = fixture.server();
        ServerSocket proxy = fixture.closing(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        fork(() -> {
            while (true) {
                Socket client = proxy.accept();
                fork(() -> relay(client, server.port(), answer));
            }
        });
        Store store = fixture.store("redis://127.0.0.1:" + proxy.getLocalPort() + "?servers=1");

        var failure = failure(() -> store.follow(new Store.Viewer() {
            @Override
            public void all(List<Item> items) {}

            @Override
            public void changed(List<Item> items, List<String> deleted) {}
        }));

        assertThat(failure.problem().code()).isEqualTo("NO_SUBSCRIBE");
        assertThat(store.list(LOCKS)).isEmpty();
    }

    private static Void relay(Socket client, int port, String answer) throws IOException {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
            fork(() -> server.getInputStream().transferTo(client.getOutputStream()));
            byte[] request = new byte[65_536];
            for (int count; (count = client.getInputStream().read(request)) >= 0; ) {
                if (new String(request, 0, count, ISO_8859_1).contains("\r\nSUBSCRIBE\r\n")) {
                    client.getOutputStream().write(answer.getBytes(ISO_8859_1));
                    break;
                }
                server.getOutputStream().write(request, 0, count);
            }
            return null;
        }
    }

    private static void fork(Callable<?> work) {
        Thread thread = new Thread(new FutureTask<>(work), "proxy");
        thread.setDaemon(true);
        thread.start();
    }
}
