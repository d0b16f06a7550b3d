package dev.highlander.cluster;

import org.jgroups.protocols.TP;
import org.jgroups.util.DefaultThreadFactory;

/** Creates a channel's threads as daemons, as the other lock services do. A process whose {@code main} has failed must end. */
final class ChannelThreads extends DefaultThreadFactory {
    private ChannelThreads() {
        super("jgroups", true, true);
    }

    /**
     * Call this before the transport is initialized. JGroups prefers virtual threads, but those share their carriers with the application.
     * So the node would send no heartbeat while the application's virtual threads compute.
     */
    static void giveTo(TP transport) {
        transport.useVirtualThreads(false);
        transport.setThreadFactory(new ChannelThreads());
    }

    @Override
    protected Thread newThread(Runnable work, String name, String address, String cluster) {
        return new Thread(work, super.newThread(work, name, address, cluster).getName()) {
            // Sets the daemon flag as late as possible, because JGroups clears it on some of the threads that it gets
            // from here.
            @Override
            public synchronized void start() {
                setDaemon(true);
                super.start();
            }
        };
    }
}
