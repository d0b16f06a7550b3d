package dev.highlander.cluster;

import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.fork.ForkChannel;
import org.jgroups.fork.ForkProtocolStack;
import org.jgroups.fork.UnknownForkHandler;
import org.jgroups.protocols.FORK;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.jspecify.annotations.Nullable;

/** Creates channels of Highlander on top of a channel that belongs to the user. */
final class Forks {
    private static final String OURS = "highlander";

    private Forks() {}

    /** Drops messages for a lock service that is closed on this node. JGroups would log a warning for each of them. */
    private record Quiet(UnknownForkHandler usual) implements UnknownForkHandler {
        @Override
        public @Nullable Object handleUnknownForkStack(Message message, String stack) {
            return stack.equals(OURS) ? null : usual.handleUnknownForkStack(message, stack);
        }

        @Override
        public @Nullable Object handleUnknownForkChannel(Message message, String name) {
            FORK.ForkHeader header = message.getHeader(FORK.ID);
            return OURS.equals(header.getForkStackId()) ? null : usual.handleUnknownForkChannel(message, name);
        }
    }

    static boolean hasOne(JChannel below, String name) {
        FORK fork = below.getProtocolStack().findProtocol(FORK.class);
        ForkProtocolStack ours = fork == null ? null : FORK.getForkStack(fork.get(OURS));
        return ours != null && ours.get(name) != null;
    }

    /** From now on, the user's receiver gets no message of Highlander. */
    static void prepare(JChannel below) {
        ProtocolStack stack = below.getProtocolStack();
        synchronized (below) { // JGroups uses the same lock.
            if (stack.findProtocol(FORK.class) == null) {
                // With state events, FORK changes the format of the user's state transfer, and other members can't read
                // it.
                FORK fork = new FORK().processStateEvents(false);
                fork.setUnknownForkHandler(new Quiet(fork.getUnknownForkHandler()));
                Protocol top = stack.getTopProtocol();
                fork.setProtocolStack(stack);
                fork.setDownProtocol(top); // Must be set before a message passes through the fork.
                stack.insertProtocolInStack(fork, top, ProtocolStack.Position.ABOVE);
            }
        }
    }

    /** The channel below must be {@linkplain #prepare prepared}. */
    static ForkChannel make(JChannel below, String name) throws Exception {
        return new ForkChannel(below, OURS, name);
    }
}
