package dev.highlander.postgres;

import dev.highlander.postgres.internal.session.UrlConnector;
import dev.highlander.postgres.internal.session.WakeableSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.SocketFactory;

/**
 * Makes the sockets of a session, for the driver. It is public only because the driver creates it by name. Do not use
 * it for anything else.
 *
 * <p>The driver can't wait for a notification and be called from elsewhere at the same time, so a release would have to
 * wait for the next notification. A wait on a socket of this factory can be ended from another thread.
 */
public final class WakeableSocketFactory extends SocketFactory {
    private final String ticket;

    /** Called by the driver. {@code ticket} is its setting {@code socketFactoryArg}. */
    public WakeableSocketFactory(String ticket) {
        this.ticket = ticket;
    }

    @Override
    public Socket createSocket() throws IOException {
        WakeableSocket socket = new WakeableSocket();
        UrlConnector.connectsBy(socket, ticket);
        return socket;
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        throw new IOException("This factory creates only unconnected sockets.");
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket(host, port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return createSocket(host.getHostName(), port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket(host, port);
    }
}
