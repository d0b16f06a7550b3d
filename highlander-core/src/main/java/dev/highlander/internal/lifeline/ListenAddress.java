package dev.highlander.internal.lifeline;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A literal address of a machine and a port. A {@link Lifeline} listens there, and other nodes dial the same address.
 * Names are refused, because a name may mean another machine tomorrow. So are addresses that stand for several
 * machines.
 *
 * @param address the literal address
 * @param port the port; 0 lets the system choose one
 */
public record ListenAddress(InetAddress address, int port) {
    private static final Pattern V4 = Pattern.compile("([0-9]{1,3}(?:\\.[0-9]{1,3}){3}):([0-9]{1,5})");
    private static final Pattern V6 = Pattern.compile("\\[([0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*)]:([0-9]{1,5})");

    /** @throws IllegalArgumentException with the remedy, if the address does not identify one machine */
    public ListenAddress {
        if (address.isAnyLocalAddress()) {
            throw new IllegalArgumentException("Other nodes can't connect to " + address.getHostAddress()
                    + ", which stands for all addresses of a machine. Give the one at which other nodes reach this"
                    + " machine.");
        }
        if (address.isMulticastAddress()) {
            throw new IllegalArgumentException(address.getHostAddress()
                    + " is a multicast address. Give an address that belongs only to this machine.");
        }
        if (address.isLinkLocalAddress()) {
            throw new IllegalArgumentException(address.getHostAddress()
                    + " is a link-local address, which is not unique across networks. Give a routable address.");
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("The port " + port + " is not between 0 and 65535.");
        }
        if (address instanceof Inet6Address six && six.getScopeId() != 0) {
            address = withoutScope(six);
        }
    }

    private static InetAddress withoutScope(Inet6Address address) {
        try {
            return InetAddress.getByAddress(address.getAddress());
        } catch (UnknownHostException e) {
            throw new IllegalStateException("Java has unexpectedly refused an IPv6 address.", e);
        }
    }

    /**
     * Converts a socket address.
     *
     * @throws IllegalArgumentException with the remedy, if the address does not identify one machine
     */
    public static ListenAddress of(InetSocketAddress address) {
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("The host " + address.getHostString()
                    + " is unknown. Give a literal address of this machine, such as 10.0.0.5.");
        }
        return new ListenAddress(address.getAddress(), address.getPort());
    }

    /**
     * Reads {@code 10.0.0.5:7000} or {@code [fd00::5]:7000}.
     *
     * @throws IllegalArgumentException with the remedy, if the text has neither form
     */
    public static ListenAddress parse(String text) {
        return parse(text, "");
    }

    /** Like {@link #parse(String)}. The remedy names the {@code otherForms} that the caller accepts. */
    public static ListenAddress parse(String text, String otherForms) {
        Matcher four = V4.matcher(text);
        Matcher literal = four.matches() ? four : V6.matcher(text);
        if (literal.matches()) {
            try {
                // The address is literal, so no name is looked up. The brackets keep an IPv6 address from being taken
                // for a name.
                InetAddress address =
                        InetAddress.getByName(literal == four ? literal.group(1) : "[" + literal.group(1) + "]");
                return new ListenAddress(address, Integer.parseInt(literal.group(2)));
            } catch (UnknownHostException _) {
                // The exception below explains it.
            }
        }
        throw new IllegalArgumentException("\"" + printable(text)
                + "\" is not a numeric address with a port. Give " + otherForms
                + "an address of this machine, not a name, such as 10.0.0.5:7000 or [fd00::5]:7000.");
    }

    /** Makes wrong input fit for a message. */
    public static String printable(String text) {
        String shown = text.replaceAll("\\p{Cntrl}", "?");
        return shown.length() > 80 ? shown.substring(0, 80) + "…" : shown;
    }

    /** Whether only nodes on this machine can dial this address. */
    public boolean isLoopback() {
        return address.isLoopbackAddress();
    }

    /** Whether this machine has this address at the moment. */
    boolean isHere() throws SocketException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    /** Returns the form that {@link #parse} reads. */
    @Override
    public String toString() {
        return (address instanceof Inet6Address ? "[" + address.getHostAddress() + "]" : address.getHostAddress()) + ":"
                + port;
    }
}
