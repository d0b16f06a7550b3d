package dev.highlander.postgres;

import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * A literal address of a machine and a port. A {@link Lifeline} listens there, and other nodes dial the same address.
 * Names are refused, because a name may mean another machine tomorrow. So are addresses that stand for several
 * machines.
 *
 * @param address the literal address
 * @param port the port; 0 lets the system choose one
 */
public record ListenAddress(InetAddress address, int port) {
    /** @throws IllegalArgumentException with the remedy, if the address does not identify one machine */
    public ListenAddress {
        address = new dev.highlander.internal.lifeline.ListenAddress(address, port).address();
    }

    /**
     * Converts a socket address.
     *
     * @throws IllegalArgumentException with the remedy, if the address does not identify one machine
     */
    public static ListenAddress of(InetSocketAddress address) {
        return wrap(dev.highlander.internal.lifeline.ListenAddress.of(address));
    }

    /**
     * Reads {@code 10.0.0.5:7000} or {@code [fd00::5]:7000}.
     *
     * @throws IllegalArgumentException with the remedy, if the text has neither form
     */
    public static ListenAddress parse(String text) {
        return wrap(dev.highlander.internal.lifeline.ListenAddress.parse(text));
    }

    static ListenAddress wrap(dev.highlander.internal.lifeline.ListenAddress at) {
        return new ListenAddress(at.address(), at.port());
    }

    dev.highlander.internal.lifeline.ListenAddress unwrap() {
        return new dev.highlander.internal.lifeline.ListenAddress(address, port);
    }

    /** Whether only nodes on this machine can dial this address. */
    public boolean isLoopback() {
        return address.isLoopbackAddress();
    }

    /** Returns the form that {@link #parse} reads. */
    @Override
    public String toString() {
        return unwrap().toString();
    }
}
