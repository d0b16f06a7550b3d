package dev.highlander.embedded;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A network of machines, for tests of a cluster. Creates a network namespace for each machine, and one for two switches between them. The second switch has no connection
 * to the first, and drops the packets of a machine that is cut off.
 */
public final class Namespaces implements AutoCloseable {
    private static final String PREFIX = "highlander-";

    private final String name = PREFIX + ProcessHandle.current().pid();
    private final int count;

    public Namespaces(int count) throws IOException {
        this.count = count;
        removeLeftovers();
        try {
            make();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private void make() throws IOException {
        ip("netns add " + name);
        ip("-n " + name + " link add whole up type bridge");
        ip("-n " + name + " link add apart up type bridge");
        for (int i = 0; i < count; i++) {
            ip("netns add " + machine(i));
            ip("-n " + name + " link add port" + i + " type veth peer name eth0 netns " + machine(i));
            ip("-n " + name + " link set port" + i + " master whole up");
            ip("-n " + machine(i) + " address add " + address(i) + "/24 dev eth0");
            ip("-n " + machine(i) + " link set eth0 up");
            ip("-n " + machine(i) + " link set lo up");
        }
    }

    /** Whether this process may create network namespaces. */
    public static boolean arePermitted() {
        try (Namespaces one = new Namespaces(1)) {
            return one.count == 1;
        } catch (IOException _) {
            return false;
        }
    }

    private String machine(int index) {
        return name + "-" + index;
    }

    public String address(int index) {
        return "10.77.0." + (index + 1);
    }

    /** The prefix of a command that is to run on that machine. */
    public List<String> on(int index) {
        return List.of("ip", "netns", "exec", machine(index));
    }

    public void cutOff(int index) throws IOException {
        ip("-n " + name + " link set port" + index + " master apart");
    }

    public void connect(int index) throws IOException {
        ip("-n " + name + " link set port" + index + " master whole");
    }

    @Override
    public void close() throws IOException {
        remove(name);
    }

    /** Removes the namespaces of processes that were killed. */
    private static void removeLeftovers() throws IOException {
        for (String line : ip("netns list").lines().toList()) {
            if (line.matches(PREFIX + "\\d+( .*)?")) {
                String name = line.replaceAll(" .*", "");
                if (ProcessHandle.of(Long.parseLong(name.substring(PREFIX.length())))
                        .isEmpty()) {
                    remove(name);
                }
            }
        }
    }

    private static void remove(String name) throws IOException {
        for (String line : ip("netns list").lines().toList()) {
            String each = line.replaceAll(" .*", "");
            if (each.equals(name) || each.startsWith(name + "-")) {
                ip("netns delete " + each);
            }
        }
    }

    private static String ip(String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments.split(" ", -1)));
        Programs.Result result = Programs.run(command);
        if (result.exit() != 0) {
            throw new IOException("ip " + arguments + ": " + result.output().strip());
        }
        return result.output();
    }
}
