package dev.highlander.cluster;

import org.jgroups.protocols.TP;
import org.jgroups.util.DefaultThreadFactory;
import org.jgroups.util.ThreadCreator;

/** Makes the threads of a channel daemons, as those of the other lock services are. A process whose {@code main} has failed must end. */
final class ChannelThreads extends DefaultThreadFactory {
    private ChannelThreads() {
        super("jgroups", true, true);
    }

    /** Call this before the transport is initialized. JGroups prefers virtual threads, which are daemons already. */
    static void giveTo(TP transport) {
        if (!transport.useVirtualThreads() || !ThreadCreator.hasVirtualThreads()) {
            transport.setThreadFactory(new ChannelThreads());
        }
    }

    @Override
    protected Thread newThread(Runnable work, String name, String address, String cluster) {
        return new Thread(work, super.newThread(work, name, address, cluster).getName()) {
            /** Only now, because JGroups clears the flag of some threads after it has got them from here. */
            @Override
            public synchronized void start() {
                setDaemon(true);
                super.start();
            }
        };
    }
}
