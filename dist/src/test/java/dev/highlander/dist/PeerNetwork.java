package dev.highlander.dist;

import dev.highlander.drills.LockPlace;
import dev.highlander.embedded.Namespaces;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A peer cluster of three nodes. Each has a network of its own. */
final class PeerNetwork implements LockPlace {
    private static final int NODES = 3;
    private static final Pattern CONNECTED = Pattern.compile("(\\d+) nodes of this cluster are connected");

    private final boolean hasQuorum;
    private final Namespaces network;

    PeerNetwork(boolean hasQuorum) throws IOException {
        this.hasQuorum = hasQuorum;
        this.network = new Namespaces(NODES);
    }

    private String address(int node) {
        return network.address(node) + ":7800";
    }

    @Override
    public List<String> prefix(int node) {
        return network.on(node);
    }

    @Override
    public List<String> options(int node) {
        List<String> options = new ArrayList<>(options(hasQuorum));
        options.addAll(List.of("--insecure", "--bind", address(node), "--peers"));
        options.add(IntStream.range(0, NODES).mapToObj(this::address).collect(Collectors.joining(",")));
        return options;
    }

    /** The options that a guarantee depends on. */
    static List<String> options(boolean hasQuorum) {
        return List.of("--cluster", "drill", "--detection", "quick", "--quorum", hasQuorum ? "2" : "0");
    }

    @Override
    public void cutOff(int node) {
        try {
            network.cutOff(node);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void connect(int node) {
        try {
            network.connect(node);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the node has seen all others since it was last alone. */
    @Override
    public boolean isReady(String messages) {
        Matcher matcher = CONNECTED.matcher(messages.substring(Math.max(0, messages.lastIndexOf("No other node"))));
        int connected = 0;
        while (matcher.find()) {
            connected = Integer.parseInt(matcher.group(1));
        }
        return connected == NODES;
    }

    @Override
    public boolean runsOnBothSides() {
        return !hasQuorum;
    }

    @Override
    public void close() {
        try {
            network.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
