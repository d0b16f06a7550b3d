package dev.highlander.cluster;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Connection;

/**
 * Limits the memory that the connections of non-members take together. Anybody can open a connection, and begin a frame that
 * never ends. The oldest connections are closed first, so that a node that joins always gets in.
 */
final class Guests {
    /** Enough for the connections of 100 nodes that join at once. */
    private static final long MAX_BYTES = 16 << 20;

    /** The two stream buffers of a connection. */
    private static final int CONNECTION_BYTES = 2 * 65_536;

    private final Predicate<Address> isMember;
    private final Map<Address, Guest> guests = new LinkedHashMap<>();

    private static final class Guest {
        final Connection connection;
        int frameBytes;

        Guest(Connection connection) {
            this.connection = connection;
        }
    }

    Guests(Predicate<Address> isMember) {
        this.isMember = isMember;
    }

    /** Returns the connections that have to be closed. */
    synchronized List<Connection> connected(Address peer, Connection connection) {
        guests.remove(peer);
        guests.put(peer, new Guest(connection));
        return makeRoom();
    }

    /** Records the size of the frame that a peer is sending, or 0 when it is complete. Returns the connections to be closed. */
    synchronized List<Connection> recordPartialFrame(Address peer, int frameBytes) {
        Guest guest = guests.get(peer);
        if (guest == null) {
            return List.of();
        }
        guest.frameBytes = frameBytes;
        return makeRoom();
    }

    private List<Connection> makeRoom() {
        guests.values().removeIf(guest -> guest.connection.isClosed());
        long bytes = 0;
        for (Map.Entry<Address, Guest> each : guests.entrySet()) {
            bytes += bytesOf(each);
        }
        List<Connection> oldest = new ArrayList<>();
        for (Iterator<Map.Entry<Address, Guest>> all = guests.entrySet().iterator();
                bytes > MAX_BYTES && all.hasNext(); ) {
            Map.Entry<Address, Guest> each = all.next();
            long its = bytesOf(each);
            if (its > 0) {
                bytes -= its;
                oldest.add(each.getValue().connection);
                all.remove();
            }
        }
        return oldest;
    }

    private long bytesOf(Map.Entry<Address, Guest> guest) {
        return isMember.test(guest.getKey()) ? 0 : CONNECTION_BYTES + guest.getValue().frameBytes;
    }
}
