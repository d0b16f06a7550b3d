package dev.highlander.twins;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Drops packets between the applications and their server. A proxy can't stand in for that, because its kernel would acknowledge them, so
 * TCP would never back off and retransmit.
 *
 * <p>Everything runs on the loopback device of a network namespace. The range of a client's port tells when its connection was opened.
 */
final class Network {
    private static final String SPARED_PORTS = "33000:39999";
    private static final String FIRST_PORTS = "40000:49999";
    private static final String LATER_PORTS = "50000:59999";
    private static final int SPARED_SERVER_PORT = 60_000;

    /** Refuses a network that is in use, whose firewall the drill must not change. */
    Network() throws IOException {
        if (!run("ip link show up").isBlank()) {
            throw new IllegalStateException(
                    "The drill needs a new network namespace. Start it with \"unshare --net\".");
        }
        run("ip link set lo up");
        connectFrom(SPARED_PORTS);
    }

    /** No fault strikes the connections that exist now. */
    void spareOpenConnections() throws IOException {
        connectFrom(FIRST_PORTS);
    }

    /** Returns another port of the same server. The first cut spares the connections to that port. */
    int openSparedPort(int serverPort) throws IOException {
        redirect(SPARED_SERVER_PORT, serverPort);
        run("iptables -w -I INPUT -p tcp -m conntrack --ctorigdstport " + SPARED_SERVER_PORT + " -j ACCEPT");
        return SPARED_SERVER_PORT;
    }

    void cut(int serverPort) throws IOException {
        // A drop on the way out would tell the sender, which then would not back off.
        run("iptables -w -A INPUT -p tcp -m multiport --ports " + FIRST_PORTS + " -m multiport --ports " + serverPort
                + " -j DROP");
    }

    void heal() throws IOException {
        run("iptables -w -F INPUT");
    }

    /** Ends a cut for new connections. The open ones stay silent for ever. */
    void healOnlyNewConnections() throws IOException {
        connectFrom(LATER_PORTS);
        // An attempt to connect is new too, although it has got its port during the cut.
        run("iptables -w -t mangle -A OUTPUT -p tcp --syn -j CONNMARK --set-mark 1");
        run("iptables -w -I INPUT -m connmark --mark 1 -j ACCEPT");
    }

    /** Moves a server's address to another server, for new connections. */
    void redirect(int fromPort, int toPort) throws IOException {
        run("iptables -w -t nat -A OUTPUT -p tcp --syn --dport " + fromPort + " -j REDIRECT --to-ports " + toPort);
    }

    /** Whether the kernel still tries to deliver the data of a closed socket, such as a commit, and may succeed. */
    boolean mayDeliverLate(int serverPort) throws IOException {
        return !run("iptables -w -S INPUT").contains("DROP")
                && !run("ss -Htn state fin-wait-1 dport = :" + serverPort).isBlank();
    }

    private static void connectFrom(String ports) throws IOException {
        Files.writeString(Path.of("/proc/sys/net/ipv4/ip_local_port_range"), ports.replace(':', ' '));
    }

    private static String run(String command) throws IOException {
        Process process = new ProcessBuilder(command.split(" ", -1))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command + " failed: " + output);
        }
        return output;
    }
}
