package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.Problems;
import dev.highlander.lock.Condition.Problem;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.annotation.concurrent.GuardedBy;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MessageBatch;

/**
 * Reports members of another cluster with the same name, if the two clusters have not merged in three times the time that a
 * merge takes. Each cluster may run the same singletons.
 *
 * <p>The protocol sits directly above the transport, or above the {@link Seal}.
 */
final class SecondClusterCheck extends Protocol {
    /** The first and the last message of a sender, without a long silence between them. */
    private record Heard(long firstAt, long lastAt) {}

    /** The most senders that are tracked. Without a secret, anybody can send messages from any number of addresses. */
    private static final int MAX_SENDERS = 1000;

    private final long timeoutNanos;
    private final LongSupplier nanos;
    private final Consumer<Problem> alarm;

    @GuardedBy("itself")
    private final Map<Address, Heard> heard = new HashMap<>();

    private volatile Set<Address> members = Set.of();

    SecondClusterCheck(Timings timings, LongSupplier nanos, Consumer<Problem> alarm) {
        this.timeoutNanos = timings.heal().toNanos() * 3;
        this.nanos = nanos;
        this.alarm = alarm;
    }

    @Override
    public Object down(Event event) {
        if (event.getType() == Event.VIEW_CHANGE) {
            View view = event.getArg();
            members = Set.copyOf(view.getMembers());
            synchronized (heard) {
                heard.keySet().removeAll(members);
            }
        }
        return down_prot.down(event);
    }

    @Override
    public Object up(Message message) {
        hear(message.getSrc());
        return up_prot.up(message);
    }

    @Override
    public void up(MessageBatch batch) {
        hear(batch.getSender());
        up_prot.up(batch);
    }

    private void hear(Address from) {
        if (from == null || members.isEmpty() || members.contains(from)) {
            return;
        }
        long now = nanos.getAsLong();
        boolean tooLong;
        synchronized (heard) {
            heard.values().removeIf(each -> now - each.lastAt > timeoutNanos);
            Heard before = heard.get(from);
            long first = before == null ? now : before.firstAt;
            if (before != null || heard.size() < MAX_SENDERS) {
                heard.put(from, new Heard(first, now));
            }
            tooLong = now - first > timeoutNanos;
        }
        if (tooLong) {
            alarm.accept(Problems.secondCluster(from.toString()));
        }
    }
}
