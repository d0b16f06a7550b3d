package dev.highlander.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Loopback ports for processes that bind them later. They lie below the range that the operating system hands out, so
 * that no other socket gets one meanwhile.
 */
public final class FreePorts {
    private static final int LOWEST = 12_000;
    private static final int EPHEMERAL = 32_768;
    private static final Set<Integer> TRIED = ConcurrentHashMap.newKeySet();

    private FreePorts() {}

    /** Never returns the same port twice. */
    public static int take() {
        for (int tries = 0; tries < 1000; tries++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, EPHEMERAL);
            if (TRIED.add(port) && isFree(port)) {
                return port;
            }
        }
        throw new AssertionError("no free port between " + LOWEST + " and " + EPHEMERAL);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
