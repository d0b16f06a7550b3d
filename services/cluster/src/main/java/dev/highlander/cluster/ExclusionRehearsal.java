package dev.highlander.cluster;

import java.time.Duration;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.protocols.SHARED_LOOPBACK;
import org.jgroups.protocols.SHARED_LOOPBACK_PING;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.jgroups.util.UUID;

/**
 * Lets JGroups exclude a fake member, without a network. Otherwise the JVM would load and link that code when the first member
 * dies, while no node runs the child.
 */
final class ExclusionRehearsal {
    private static final String NAME = "highlander-rehearsal";
    /** Outlasts the rehearsal, so that no timer fires during it. */
    private static final Duration LONG = Duration.ofSeconds(10);

    private static final Timings TIMINGS =
            new Timings(LONG.multipliedBy(4), LONG, LONG, LONG, LONG.multipliedBy(2), LONG);

    private ExclusionRehearsal() {}

    /** Returns the view after the exclusion. Drives the protocols directly, because a channel that connects writes to the log. */
    static View run() throws Exception {
        DeathCheck check = new DeathCheck();
        List<Protocol> transport = List.of(new SHARED_LOOPBACK(), new SHARED_LOOPBACK_PING(), check);
        ProtocolStack stack = Stack.uninitialized(NAME, transport, null, TIMINGS, problem -> {})
                .getProtocolStack();
        initialize(stack);
        GMS membership = stack.findProtocol(GMS.class);
        Address self = UUID.randomUUID();
        Address dead = UUID.randomUUID();
        for (Protocol each : stack.getProtocols()) {
            each.setAddress(self);
        }
        stack.startStack();
        try {
            membership.getDownProtocol().down(new Event(Event.CONNECT, NAME));
            membership.installView(View.create(dead, 1, dead, self));
            // Opens a connection, which ends with the member.
            membership.getDownProtocol().down(new EmptyMessage(dead));
            check.exclude(dead, membership);
            return membership.view();
        } finally {
            membership.getDownProtocol().down(new Event(Event.DISCONNECT, self));
            stack.stopStack(NAME);
            stack.destroy();
        }
    }

    /**
     * Replaces {@link ProtocolStack#init}, which also searches all protocols for annotations. That search costs more than the
     * whole rehearsal.
     */
    private static void initialize(ProtocolStack stack) throws Exception {
        stack.setDownProtocol(stack.getTopProtocol());
        TP transport = stack.getTransport();
        transport.init();
        transport.getThreadPool().init();
        transport.getDiagnosticsHandler().setEnabled(false); // It would open a port.
        for (Protocol each = transport.getUpProtocol(); !each.equals(stack); each = each.getUpProtocol()) {
            each.init();
        }
    }
}
