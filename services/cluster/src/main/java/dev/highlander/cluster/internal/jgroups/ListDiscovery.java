package dev.highlander.cluster.internal.jgroups;

import java.net.InetSocketAddress;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.TCPPING;
import org.jgroups.util.Responses;

/**
 * Searches at the listed addresses, at those of all members, and at those of the nodes that have left last. JGroups would go on asking
 * 2 000 former members, and each silent one occupies a thread.
 */
public final class ListDiscovery extends TCPPING {
    /** A node that seems to have left may be on the other side of a split, which has to heal even while no listed node runs. */
    public static final int MAX_FORMER = 32;

    public ListDiscovery(List<InetSocketAddress> peers) {
        id = ClassConfigurator.getProtocolId(TCPPING.class); // each message has it, so it must never change
        setPortRange(0);
        setInitialHosts(peers);
    }

    @Override
    public Object down(Event event) {
        if (event.getType() == Event.VIEW_CHANGE) {
            forgetOldest(); // with the view that ends now
        }
        return super.down(event);
    }

    @Override
    public void findMembers(List<Address> wanted, boolean isInitial, Responses responses) {
        forgetOldest();
        super.findMembers(wanted, isInitial, responses);
    }

    /** Moves the members to the end of the queue, so that its head has the addresses that have been absent for longest. */
    private synchronized void forgetOldest() {
        View present = view;
        int kept = MAX_FORMER;
        for (Address member : present == null ? List.<Address>of() : present.getMembers()) {
            if (down_prot.down(new Event(Event.GET_PHYSICAL_ADDRESS, member)) instanceof PhysicalAddress address
                    && dynamic_hosts.remove(address)) {
                dynamic_hosts.addIfAbsent(address);
                kept++;
            }
        }
        while (dynamic_hosts.size() > kept) {
            dynamic_hosts.poll();
        }
    }
}
