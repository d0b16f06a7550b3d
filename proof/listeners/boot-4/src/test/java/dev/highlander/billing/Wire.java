package dev.highlander.billing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The network between one instance and the database, which the instance reaches by a port of its own. A cut drops real packets, because a
 * proxy would accept a commit that the instance's kernel could otherwise still discard.
 */
record Wire(int port) {
    /** Refuses a network that is in use, whose firewall the drill must not change. */
    static void prepareNetwork() throws IOException {
        if (!run("ip link show up").isBlank()) {
            throw new IllegalStateException(
                    "The drill needs a new network namespace. Start it with \"unshare --net\".");
        }
        run("ip link set lo up");
        // The end of a killed instance's connections must outlast its cut, or its sessions would stay for the next
        // fault.
        Files.writeString(Path.of("/proc/sys/net/ipv4/tcp_orphan_retries"), "15");
    }

    static Wire to(int serverPort, int number) throws IOException {
        int port = 62_000 + number;
        run("iptables -w -N port" + port);
        Wire wire = new Wire(port);
        wire.lead(port, serverPort);
        return wire;
    }

    /** Returns the instance's port for a second server, which a cut takes away too. */
    int alsoTo(int serverPort) throws IOException {
        lead(port + 1000, serverPort);
        return port + 1000;
    }

    private void lead(int ownPort, int serverPort) throws IOException {
        run("iptables -w -t nat -A OUTPUT -p tcp --syn --dport " + ownPort + " -j REDIRECT --to-ports " + serverPort);
        run("iptables -w -A INPUT -p tcp -m conntrack --ctorigdstport " + ownPort + " -j port" + port);
    }

    void cut() throws IOException {
        run("iptables -w -A port" + port + " -j DROP");
    }

    void heal() throws IOException {
        run("iptables -w -F port" + port);
    }

    /** Whether the instance's kernel has nothing left to deliver. The third column counts the bytes that are not acknowledged. */
    boolean isDrained() throws IOException {
        return run("ss -Htn dport = :" + port).lines().allMatch(socket -> socket.split(" +", -1)[2].equals("0"));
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
