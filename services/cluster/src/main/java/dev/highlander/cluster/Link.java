package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.ClusterMessage;
import dev.highlander.cluster.internal.protocol.ClusterView;
import dev.highlander.cluster.internal.protocol.Peer;
import dev.highlander.cluster.internal.protocol.Problems;
import dev.highlander.cluster.internal.protocol.ViewId;
import java.io.IOException;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.ChannelListener;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;

/** Connects the protocol to a channel of JGroups. Messages and views arrive on threads of JGroups. */
final class Link implements Receiver, ChannelListener {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cluster");

    private final JChannel channel;
    private final JChannel below;
    private final String cluster;
    private final ClusterSession session;
    private volatile boolean opened;

    /**
     * {@code channel} is either {@code below} or a channel on top of it. The link watches {@code below}, because JGroups does not
     * tell the upper channel when the lower one is closed.
     */
    Link(JChannel channel, JChannel below, String cluster, ClusterSession session) {
        this.channel = channel;
        this.below = below;
        this.cluster = cluster;
        this.session = session;
    }

    /** Joins the cluster, and blocks until that is done. */
    void open() throws Exception {
        channel.setReceiver(this);
        below.addChannelListener(this);
        channel.connect(cluster);
        opened = true;
        View view = channel.getView();
        if (view != null) {
            viewAccepted(view); // JGroups does not report the current view to a channel on top of another.
        }
    }

    /** Leaves the cluster, and blocks until that is done. */
    @SuppressWarnings("ReferenceEquality")
    void close() {
        below.removeChannelListener(this);
        if (channel == below || opened) {
            channel.close(); // Closing an unopened fork would close the connected fork of the same name.
        }
        if (channel instanceof ChannelListener listener) {
            below.removeChannelListener(listener); // JGroups forgets to remove this listener.
        }
    }

    @Override
    public void viewAccepted(View view) {
        Address self = below.getAddress();
        if (self == null) {
            return; // The channel was closed meanwhile.
        }
        session.installed(
                peer(self),
                new ClusterView(
                        new ViewId(
                                view.getViewId().getId(), peer(view.getViewId().getCreator())),
                        view.getMembers().stream().map(Link::peer).toList()));
    }

    @Override
    public void receive(Message message) {
        Peer from = peer(message.getSrc());
        byte @Nullable [] bytes = message.hasArray() ? message.getArray() : null;
        if (bytes == null) {
            session.alarm(Problems.foreignBytes(from, "it has no bytes"));
            return;
        }
        try {
            session.heard(from, WireFormat.read(bytes, message.getOffset(), message.getLength()));
        } catch (IOException e) {
            session.alarm(Problems.foreignBytes(from, String.valueOf(e.getMessage())));
        }
    }

    @Override
    public void channelClosed(JChannel closed) {
        session.closed();
    }

    @Override
    public void channelDisconnected(JChannel disconnected) {
        session.closed();
    }

    /** Sends without blocking. A message that can't be sent is lost, and members repeat all important messages. */
    void send(Peer to, ClusterMessage message) {
        try {
            channel.send(new BytesMessage(new UUID(to.high(), to.low()), WireFormat.write(message))
                    .setFlag(Message.Flag.NO_FC) // Flow control blocks in spite of DONT_BLOCK.
                    .setFlag(Message.TransientFlag.DONT_BLOCK));
        } catch (Throwable e) { // Even an error must not stop the remaining actions.
            LOG.log(System.Logger.Level.DEBUG, "A message to " + to + " was not sent.", e);
        }
    }

    static Peer peer(Address address) {
        if (address instanceof UUID id) {
            return new Peer(id.getMostSignificantBits(), id.getLeastSignificantBits());
        }
        throw new IllegalArgumentException(
                "The address " + address + " is not a UUID. Use a channel with the default addresses of JGroups.");
    }
}
