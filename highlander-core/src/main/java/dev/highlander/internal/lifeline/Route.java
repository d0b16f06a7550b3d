package dev.highlander.internal.lifeline;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the address for {@code listen=auto}: the local end of the route to the lock service. A bad choice only costs a settle,
 * because no other process at that address can answer a challenge.
 */
public class Route {
    /** As in {@code address=(host=db)} of MySQL, {@code (HOST=db)} of Oracle and {@code ;serverName=db} of SQL Server. */
    private static final Pattern NAMED = Pattern.compile("(?i)(?:\\(\\s*host|;serverName)\\s*=\\s*([^\\s,;)\\\\]+)");

    private static final Pattern HOST = Pattern.compile("(?:^|,)(\\[[^]]+]|[\\w.-]+(?=$|[,:\\\\]))");

    /**
     * Returns the first private address that leads to a host of {@code url}. Returns a loopback address if the lock service is on
     * this machine: at loopback, at a Unix socket, or embedded.
     *
     * @throws IllegalStateException with the remedy, if there is no such address
     */
    public InetAddress localAddress(String url) {
        List<String> hosts = hosts(url);
        InetAddress loopback = hosts.isEmpty() ? InetAddress.getLoopbackAddress() : null;
        String obstacle = "it found no route to the lock service";
        boolean isPublic = false;
        for (String host : hosts) {
            for (InetAddress local : localEnds(host)) {
                if (isPrivate(local)) {
                    return local;
                } else if (local.isLoopbackAddress()) {
                    loopback = loopback == null ? local : loopback;
                } else if (!local.isAnyLocalAddress() && !isPublic) {
                    isPublic = true;
                    obstacle = "the route to the lock service starts at " + local.getHostAddress()
                            + ", which is not a private address";
                }
            }
        }
        if (loopback == null || isPublic) {
            throw new IllegalStateException("listen=auto opens no port, because " + obstacle + ".");
        }
        return loopback;
    }

    private List<InetAddress> localEnds(String host) {
        List<InetAddress> ends = new ArrayList<>();
        try {
            for (InetAddress remote : lookUp(host)) {
                try {
                    ends.add(localEnd(remote));
                } catch (IOException | RuntimeException _) {
                    // This machine has no route to that address, or lacks its version of IP.
                }
            }
        } catch (IOException _) {
            // Another host of the URL may be known.
        }
        return ends;
    }

    InetAddress[] lookUp(String host) throws IOException {
        return InetAddress.getAllByName(host);
    }

    /** Connecting a datagram socket only asks the routing table. It sends nothing, so the port does not matter. */
    InetAddress localEnd(InetAddress remote) throws IOException {
        try (DatagramSocket socket = new DatagramSocket(null)) {
            socket.connect(new InetSocketAddress(remote, 9));
            return socket.getLocalAddress();
        }
    }

    /** The ranges of RFC 1918, the shared range 100.64.0.0/10 of many container networks, and fc00::/7. */
    private static boolean isPrivate(InetAddress address) {
        byte[] bytes = address.getAddress();
        return address instanceof Inet4Address
                ? address.isSiteLocalAddress() || (bytes[0] == 100 && (bytes[1] & 0xC0) == 64)
                : (bytes[0] & 0xFE) == 0xFC;
    }

    /** The hosts of a URL or of a list such as {@code a:5432,b:5432}. No part of a password may reach a name server. */
    static List<String> hosts(String url) {
        String rest = url.split("\\?", 2)[0];
        boolean isJdbc = rest.startsWith("jdbc:");
        List<String> hosts = all(NAMED.matcher(rest));
        if (!hosts.isEmpty()) {
            return hosts;
        }
        rest = isJdbc ? rest.split(";", 2)[0] : rest;
        rest = rest.substring(rest.lastIndexOf('@') + 1);
        int slashes = rest.indexOf("//");
        if (slashes >= 0) {
            rest = rest.substring(slashes + 2);
        } else if (rest.startsWith("jdbc:")) {
            return List.of();
        }
        return all(HOST.matcher(rest.split("/", 2)[0]));
    }

    private static List<String> all(Matcher hosts) {
        return hosts.results().map(host -> host.group(1)).toList();
    }
}
