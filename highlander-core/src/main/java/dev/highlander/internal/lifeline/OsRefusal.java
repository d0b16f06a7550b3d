package dev.highlander.internal.lifeline;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tells a refused connection from one that failed for another reason. Java throws the same exception for both, and the
 * operating system translates its message. So this class provokes one refusal and remembers the message.
 */
final class OsRefusal {
    private static final int TRIES = 5;
    private static final @Nullable String WORDS = learn();

    private OsRefusal() {}

    /** Learns the message now, so that a takeover does not have to wait for that. */
    static void prepare() {
        // The class has been initialized by now.
    }

    /** Whether the connection was refused. Returns false if the message of a refusal is unknown. */
    static boolean isRefusal(ConnectException e) {
        return WORDS != null && Objects.equals(WORDS, e.getMessage());
    }

    /** Connects to a port of this machine at which nobody listens. Returns null if that is impossible. */
    private static @Nullable String learn() {
        for (int i = 0; i < TRIES; i++) {
            try {
                int port;
                try (Socket was = new Socket()) { // not a listener: a forked process could keep that open
                    was.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                    port = was.getLocalPort();
                }
                SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                        .close();
            } catch (ConnectException e) {
                return e.getMessage();
            } catch (IOException _) {
                return null;
            }
        }
        return null;
    }
}
