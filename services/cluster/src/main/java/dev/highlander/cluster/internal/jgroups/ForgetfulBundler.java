package dev.highlander.cluster.internal.jgroups;

import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.TransferQueueBundler;

/**
 * Bundles messages, and keeps nothing for a destination once they are sent. The default of JGroups keeps 70 kB for each address that it
 * has ever used. One queue is enough, because {@code Connections} never blocks its thread.
 */
public final class ForgetfulBundler extends TransferQueueBundler {
    private volatile boolean isSending;

    /** The superclass assumes that only its own thread writes to a connection. */
    @Override
    public void init(TP connections) {
        super.init(connections);
        ((TCP) connections).useLockToSend(true);
    }

    @Override
    protected void sendBundledMessages() {
        isSending = true;
        try {
            super.sendBundledMessages();
        } finally {
            msgs.clear();
            count = 0;
            isSending = false;
        }
    }

    /** Outlives an error, such as a lack of threads, because the node would otherwise never send again. The layers above retransmit. */
    @Override
    public void run() {
        while (running) {
            try {
                super.run();
            } catch (RuntimeException | Error e) {
                log.debug("Some messages were not sent: %s", e);
            }
        }
    }

    /** Counts a bundle as one message, because only the bundler's thread may read its map. */
    @Override
    public int size() {
        return getQueueSize() + (isSending ? 1 : 0);
    }
}
