package dev.highlander.drills.site;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import java.util.List;

/** The servers of one lock service, and the faults that a drill can cause in them. Used by one thread. */
public interface Site extends AutoCloseable {
    /** The ports of the servers. */
    List<Integer> ports();

    /** The URL of the lock service for a node that reaches the servers by these ports, in the order of {@link #ports}. */
    String url(List<Integer> ports);

    /** Makes the wires of one node, in the order of {@link #ports}. The caller closes them. */
    default List<SilentProxy> newWires() {
        return ports().stream().map(SilentProxy::new).toList();
    }

    /** Keeps the present data. The next fault that loses writes goes back to them. */
    default void fallBehind() {
        throw new UnsupportedOperationException("This site can't go back to earlier data.");
    }

    /** Causes a fault, while the node {@code holder} with those wires runs the child. */
    void strike(Fault fault, String holder, List<SilentProxy> wires) throws InterruptedException;

    /** Repairs the servers after the takeover, so that they survive the next fault. */
    default void repair(Fault fault) throws InterruptedException {}

    @Override
    void close();
}
