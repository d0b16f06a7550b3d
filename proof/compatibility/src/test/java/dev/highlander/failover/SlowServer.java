package dev.highlander.failover;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/** A server that the jobs call. It counts the calls, and each call blocks until the drill ends it. */
final class SlowServer implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> calls = new ArrayList<>();

    SlowServer() throws IOException {
        listener.setSoTimeout(1);
    }

    int port() {
        return listener.getLocalPort();
    }

    int calls() throws IOException {
        try {
            while (true) {
                calls.add(listener.accept());
            }
        } catch (SocketTimeoutException e) {
            return calls.size();
        }
    }

    void endFirst(int count) throws IOException {
        for (Socket call : calls.subList(0, count)) {
            call.close();
        }
    }

    @Override
    public void close() throws IOException {
        endFirst(calls.size());
        listener.close();
    }
}
