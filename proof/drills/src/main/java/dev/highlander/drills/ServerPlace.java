package dev.highlander.drills;

import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.LocalServer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A database server, to which each node has a wire of its own. */
public final class ServerPlace implements LockPlace {
    private final LocalServer server;
    private final List<String> options;
    private final List<SilentProxy> wires;

    /**
     * Closes the server at the end.
     *
     * @param options the last one takes the URL
     */
    public ServerPlace(LocalServer server, String... options) {
        this.server = server;
        this.options = List.of(options);
        this.wires = Stream.generate(() -> new SilentProxy(server.port()))
                .limit(CommandDrill.NODES)
                .toList();
    }

    @Override
    public List<String> options(int node) {
        List<String> all = new ArrayList<>(List.of("--allow-visible-password"));
        all.addAll(options);
        all.add(server.url(wires.get(node).port()));
        return all;
    }

    @Override
    public void cutOff(int node) {
        wires.get(node).silence(true, true);
    }

    @Override
    public void connect(int node) {
        wires.get(node).heal();
    }

    @Override
    public void close() {
        wires.forEach(SilentProxy::close);
        server.close();
    }
}
