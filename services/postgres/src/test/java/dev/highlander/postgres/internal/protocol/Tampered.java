package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Sent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.DoubleSupplier;

/**
 * The real protocol, for mutants that change its events or requests. A mistake that drops a rule overrides {@link
 * PostgresRules} instead.
 */
abstract class Tampered extends PostgresProtocol {
    /** The actions of the present event. Null between events, so that they are not part of an explored state. */
    private List<Action> out;

    Tampered(Lease lease, LockId leaseLock, DoubleSupplier random) {
        super(lease, leaseLock, random);
    }

    @Override
    public final List<Action> on(Event event, long now) {
        List<Action> all = new ArrayList<>();
        out = all;
        if (event instanceof Event.Connected connected) {
            connected(connected, now);
        } else if (event instanceof Event.Disconnected disconnected) {
            disconnected(disconnected, now);
        } else if (event instanceof Event.Heard heard) {
            heard(heard.sender(), heard.payload(), now);
        } else if (event instanceof Event.Replied replied) {
            reply(replied.request(), replied.reply(), replied.sent(), now);
        } else if (event instanceof Event.CertifiedDead certified) {
            certified(certified.process(), now);
        } else if (event instanceof Event.Ready) {
            Request request = next(now);
            if (request != null) {
                all.add(new Action.Send(request));
            }
        } else {
            pass(event, now);
        }
        out = null;
        return all;
    }

    /** Gives an event to the real protocol, and returns its request, if any. */
    private Request pass(Event event, long now) {
        Request request = null;
        for (Action action : super.on(event, now)) {
            if (action instanceof Action.Send send) {
                request = send.request();
            } else {
                out.add(action instanceof Action.Watch watch ? new Action.Watch(watched(watch.runners())) : action);
            }
        }
        return request;
    }

    void connected(Event.Connected event, long now) {
        pass(event, now);
    }

    void disconnected(Event.Disconnected event, long now) {
        pass(event, now);
    }

    void heard(int sender, String payload, long now) {
        pass(new Event.Heard(sender, payload), now);
    }

    void reply(Request request, Reply reply, Sent sent, long now) {
        pass(new Event.Replied(request, reply, sent), now);
    }

    void certified(ProcessInstanceId process, long now) {
        pass(new Event.CertifiedDead(process), now);
    }

    Request next(long now) {
        return pass(new Event.Ready(), now);
    }

    Set<Announcement> watched(Set<Announcement> runners) {
        return runners;
    }
}
