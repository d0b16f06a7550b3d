package dev.highlander.cluster;

import dev.highlander.embedded.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports that stay free until a node binds them. They lie below the ports that the operating system hands out, and below
 * those of embedded servers. Each JVM has a block of its own.
 */
final class FreePorts {
    private static final int LOWEST = 10_000;
    private static final int END = 12_000;
    private static final int BLOCK = 100;

    /** The first port of this JVM's block. It stays bound, so that other JVMs take another block. */
    private static final ServerSocket RESERVATION = reserve();

    private static int tried; // guarded by the class

    private FreePorts() {}

    private static ServerSocket reserve() {
        for (int port = LOWEST; port < END; port += BLOCK) {
            try {
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                // Another JVM has this block.
            }
        }
        throw new AssertionError("All blocks of ports from " + LOWEST + " to " + END + " are taken.");
    }

    /** Ports of the loopback address to which nothing is bound at the moment. */
    static synchronized List<Integer> of(int count) {
        List<Integer> ports = new ArrayList<>();
        for (int i = 1; i < BLOCK; i++) {
            int port = RESERVATION.getLocalPort() + 1 + (tried++ % (BLOCK - 1));
            if (Ports.isFree(port)) {
                ports.add(port);
            }
            if (ports.size() == count) {
                return List.copyOf(ports);
            }
        }
        throw new AssertionError("Fewer than " + count + " ports are free after " + RESERVATION.getLocalPort() + ".");
    }

    static int one() {
        return of(1).get(0);
    }
}
