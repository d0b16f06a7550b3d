package dev.highlander.lock;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * One process that claims keys.
 *
 * @param name the name that people see: at most {@value #MAX_BYTES} bytes of UTF-8, without control characters
 * @param run a random id of this process, because a later one may have the same name
 */
public record Node(String name, UUID run) {
    /** The most bytes that a node's name may have; Postgres cuts an application name beyond that. */
    public static final int MAX_BYTES = 63;

    private static final Path HOST = Path.of("/proc/sys/kernel/hostname");

    public Node {
        Names.check("node name", name, MAX_BYTES);
    }

    /** This process, under a name of its own. */
    public static Node named(String name) {
        return new Node(name, UUID.randomUUID());
    }

    /** This process, named {@code host:pid}. */
    public static Node here() {
        return named(machine() + pid());
    }

    /** The name that this process keeps after a restart: its given name, or the machine's name if it was given none. */
    public String lastingName() {
        return name.equals(machine() + pid()) ? machine() : name;
    }

    private static String machine() {
        return Names.cut(host(), MAX_BYTES - 12);
    }

    private static String pid() {
        return ":" + ProcessHandle.current().pid();
    }

    private static String host() {
        String set = System.getenv("HOSTNAME");
        if (set != null && !set.isBlank() && set.chars().noneMatch(Character::isISOControl)) {
            return set;
        }
        try {
            String own = Files.readString(HOST).strip(); // works even where a DNS lookup would fail
            if (!own.isEmpty()) {
                return own;
            }
        } catch (IOException _) {
            // Not on Linux.
        }
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException _) {
            return "localhost";
        }
    }
}
