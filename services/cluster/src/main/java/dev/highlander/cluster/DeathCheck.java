package dev.highlander.cluster;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.annotation.concurrent.GuardedBy;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * Excludes a member at once when its process has ended: its connection broke, and its port refuses a new one. JGroups verifies
 * all other suspects as usual.
 *
 * <p>The protocol sits above the transport and below {@link VERIFY_SUSPECT2}, which it bypasses.
 */
final class DeathCheck extends Protocol {
    private static final int ATTEMPTS = 3;
    /** Shorter than the other side's read timeout, because the other side accepts no connection while it reads. */
    private static final int SILENCE_MILLIS = 100;

    static final Duration TIMEOUT = Duration.ofMillis(500);

    /** During a merge, JGroups excludes no member and drops the suspicion. So the suspicion is reported up to this many times. */
    private static final int MAX_REPORTS = 50;

    private static final long REPORT_AGAIN_MILLIS = 100;

    private enum Answer {
        REFUSED,
        /** The connection was accepted and then broke. The process may be ending at this moment. */
        HUNG_UP,
        NONE
    }

    @GuardedBy("this")
    private Set<Address> members = Set.of();

    @Override
    public Object down(Event event) {
        if (event.getType() == Event.VIEW_CHANGE) {
            View view = event.getArg();
            synchronized (this) {
                members = Set.copyOf(view.getMembers());
                notifyAll();
            }
        }
        return down_prot.down(event);
    }

    /** May block: the transport calls this on the thread of the connection that broke. */
    @Override
    public @Nullable Object up(Event event) {
        if (event.getType() != Event.SUSPECT) {
            return up_prot.up(event);
        }
        Collection<Address> suspects = event.getArg();
        for (Address suspect : suspects) {
            check(suspect);
        }
        return null;
    }

    private void check(Address suspect) {
        Answer answer = Answer.HUNG_UP;
        for (int i = 0; i < ATTEMPTS && answer == Answer.HUNG_UP; i++) {
            answer = ask(suspect);
        }
        if (answer == Answer.REFUSED) {
            exclude(
                    suspect,
                    getProtocolStack().findProtocol(VERIFY_SUSPECT2.class).getUpProtocol());
        } else {
            up_prot.up(new Event(Event.SUSPECT, List.of(suspect)));
        }
    }

    void exclude(Address dead, Protocol membership) {
        for (int i = 0; i < MAX_REPORTS; i++) {
            membership.up(new Event(Event.SUSPECT, List.of(dead)));
            if (isExcluded(dead)) {
                return;
            }
        }
    }

    /** Waits a moment for the view without the member. */
    private synchronized boolean isExcluded(Address dead) {
        try {
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REPORT_AGAIN_MILLIS);
            for (long left = REPORT_AGAIN_MILLIS; members.contains(dead) && left > 0; ) {
                wait(left);
                left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            }
            return !members.contains(dead);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return true; // The channel is being closed.
        }
    }

    private Answer ask(Address suspect) {
        Object physical = down_prot.down(new Event(Event.GET_PHYSICAL_ADDRESS, suspect));
        if (!(physical instanceof IpAddress address)) {
            return Answer.NONE;
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.getIpAddress(), address.getPort()), (int) TIMEOUT.toMillis());
            return isHungUp(socket) ? Answer.HUNG_UP : Answer.NONE;
        } catch (ConnectException _) {
            return Answer.REFUSED;
        } catch (IOException _) {
            return Answer.NONE;
        }
    }

    /** A living member never sends first, so the end of the stream or an error means that it hung up. */
    private static boolean isHungUp(Socket socket) {
        try {
            socket.setSoTimeout(SILENCE_MILLIS);
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }
}
