package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.protocols.PingData;
import org.jgroups.stack.Protocol;
import org.jgroups.util.Responses;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

/** All others may leave while a node joins. It must not wait for each of them during ten attempts before it becomes a member. */
class FoundMembersTest {
    private final AtomicLong now = new AtomicLong();
    private final Address leaver = UUID.randomUUID();
    private final Address stayer = UUID.randomUUID();
    private final List<Address> answering = new ArrayList<>(List.of(leaver, stayer));
    private final FoundMembers protocol = new FoundMembers(Loopback.FAST, now::get);

    FoundMembersTest() {
        protocol.setDownProtocol(new Protocol() {
            @Override
            public Object down(Event event) {
                Responses found = new Responses(false);
                answering.forEach(member -> found.addResponse(new PingData(member, true), true));
                return found;
            }
        });
    }

    @Test
    void who_has_left_is_asked_no_longer_than_a_failed_member_is_waited_for() {
        Responses all = find();
        answering.remove(leaver);

        joinAgain(all, Loopback.FAST.silence().toMillis() - 1);
        assertThat(addresses(all)).containsExactlyInAnyOrder(leaver, stayer);

        joinAgain(all, 1);
        assertThat(addresses(all)).containsExactly(stayer);
    }

    /** Adds the result to that of the first attempt, as JGroups does. */
    private void joinAgain(Responses all, long millisLater) {
        now.addAndGet(TimeUnit.MILLISECONDS.toNanos(millisLater));
        all.add(find(), null);
    }

    private Responses find() {
        return (Responses) protocol.down(new Event(Event.FIND_INITIAL_MBRS));
    }

    private static List<Address> addresses(Responses found) {
        List<Address> addresses = new ArrayList<>();
        found.forEach(member -> addresses.add(member.getAddress()));
        return addresses;
    }
}
