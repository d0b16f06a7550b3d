package dev.highlander.drills.site;

import dev.highlander.drills.DrillException;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.RedisServer;
import java.util.List;

/** One Redis server without replicas. */
public final class RedisSite implements Site {
    private final RedisServer server = RedisServer.start();

    @Override
    public List<Integer> ports() {
        return List.of(server.port());
    }

    @Override
    public String url(List<Integer> ports) {
        return server.url(ports.get(0));
    }

    @Override
    public void fallBehind() {
        server.command("SAVE");
    }

    @Override
    public void strike(Fault fault, String holder, List<SilentProxy> wires) {
        switch (fault) {
            case FLUSH -> server.command("FLUSHALL");
            case RESET_STATISTICS -> server.command("CONFIG", "RESETSTAT");
            case CRASH -> {
                server.crash();
                server.startAgain();
            }
            case OLD_DUMP -> {
                server.crash();
                server.startAgain();
                if (server.info("rdb_last_load_keys_loaded").matches("0?")) {
                    throw new DrillException("The server has loaded no dump: " + server.log());
                }
            }
            default -> throw new IllegalArgumentException("One Redis server has no drill for this: " + fault);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
