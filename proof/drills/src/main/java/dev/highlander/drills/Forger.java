package dev.highlander.drills;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Makes the listener of a node that lives look dead from outside: what is open to it is reset, what dials it is refused.
 *
 * <p>By a firewall where there is one ({@code nft}, until the end), else by having the kernel destroy the
 * listener and its connections ({@code ss -K}, for good). Both need privileges.
 */
final class Forger {
    private static final String TABLE = "highlander-drill";

    private final String address;
    private final boolean firewall;

    private Forger(String address, boolean firewall) {
        this.address = address;
        this.firewall = firewall;
    }

    /** Each node listens at an address of its own, known by the number in its name. */
    static InetAddress addressOf(String node) {
        int number = Integer.parseInt(node.replaceFirst("^.*-([0-9]+)([^0-9].*)?$", "$1"));
        try {
            return InetAddress.getByAddress(new byte[] {127, 0, 66, (byte) number});
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }

    static boolean canForge() {
        return hasFirewall() || succeeds("ss", "-K", "-t", "src", "127.0.66.255");
    }

    static boolean hasFirewall() {
        return succeeds("nft", "add", "table", "ip", TABLE) && succeeds("nft", "delete", "table", "ip", TABLE);
    }

    static Forger against(String node) {
        Forger forger = new Forger(addressOf(node).getHostAddress(), hasFirewall());
        forger.begin();
        return forger;
    }

    private void begin() {
        if (firewall) {
            run("nft", "add", "table", "ip", TABLE);
            run("nft", "add", "chain", "ip", TABLE, "in", "{ type filter hook input priority 0; }");
            run(
                    "nft", "add", "rule", "ip", TABLE, "in", "ip", "daddr", address, "meta", "l4proto", "tcp", "reject",
                    "with", "tcp", "reset");
        } else {
            // The listener first, so that whoever is reset and dials at once is refused.
            run("ss", "-K", "-l", "-t", "src", address);
            run("ss", "-K", "-t", "src", address);
        }
    }

    void end() {
        if (firewall) {
            run("nft", "delete", "table", "ip", TABLE);
        }
    }

    private static void run(String... words) {
        if (!succeeds(words)) {
            throw new DrillException(String.join(" ", words) + " failed: drills that forge resets need privileges.");
        }
    }

    private static boolean succeeds(String... words) {
        List<String> all = new ArrayList<>(Arrays.asList(words));
        try {
            Process process = new ProcessBuilder(all).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String said = new String(process.getInputStream().readAllBytes(), UTF_8);
            return process.waitFor() == 0 && !said.contains("not permitted");
        } catch (IOException _) {
            return false; // there is no such program here
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException(new IOException("interrupted", e));
        }
    }
}
