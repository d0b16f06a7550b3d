package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.View;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MergeId;
import org.jgroups.util.Util;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The protocols that Highlander adds to JGroups, so that a merge delays nothing else. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class StackTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    /** With these times, silence is never noticed. */
    private static final Timings BLIND = new Timings(
            Duration.ofHours(5),
            Duration.ofHours(1),
            Duration.ofMillis(300),
            Duration.ofMillis(100),
            Duration.ofMillis(300),
            Duration.ofMillis(1000));

    private final String cluster = "stack-" + UUID.randomUUID();
    private final List<JChannel> channels = new ArrayList<>();

    @AfterEach
    void closeAll() {
        channels.forEach(JChannel::close);
    }

    private JChannel join(List<InetSocketAddress> all, int index) throws Exception {
        JChannel channel = Stack.channel(
                "node-" + index,
                Stack.tcp(HERE, all.get(index).getPort(), 0, Stack.list(all)),
                null,
                BLIND,
                problem -> {});
        channels.add(channel);
        return channel.connect(cluster);
    }

    /**
     * During a merge, JGroups forgets that a member wants to leave. The others would notice the end of such a node only seconds later,
     * like that of a silent one.
     */
    @Test
    @Tag("thorough")
    void whoever_is_gone_is_noticed_at_once() throws Exception {
        List<InetSocketAddress> all = FreePorts.of(2).stream()
                .map(port -> new InetSocketAddress(HERE, port))
                .toList();
        JChannel leaving = join(all, 0);
        JChannel staying = join(all, 1);
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> leaving.getView().size() == 2 && staying.getView().size() == 2);
        ((GMS) leaving.getProtocolStack().findProtocol(GMS.class))
                .getViewHandler()
                .suspend();

        leaving.close();

        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> staying.getView().size() == 1);
    }

    /**
     * Two members may lose their connection while both still see a third. If one then waits for the end of a merge that its leader has
     * given up, it refuses all other merges for many seconds.
     */
    @Test
    void who_answers_too_late_is_told_that_it_is_over() throws Exception {
        try (JChannel leader = joinInThisJvm("leader");
                JChannel late = joinInThisJvm("late")) {
            GMS membership = late.getProtocolStack().findProtocol(GMS.class);
            membership.setMergeTimeout(Duration.ofHours(1).toMillis());
            MergeId stale = MergeId.create(leader.getAddress());
            assertThat(membership.getMerger().setMergeId(null, stale)).isTrue();

            membership
                    .getDownProtocol()
                    .down(new EmptyMessage(leader.getAddress())
                            .putHeader(membership.getId(), new GMS.GmsHeader(GMS.GmsHeader.MERGE_RSP).mergeId(stale)));

            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> membership.getMerger().getMergeId() == null);
        }
    }

    private JChannel joinInThisJvm(String name) throws Exception {
        return Stack.channel(name, new Loopback().transport(name).get(), null, Loopback.PATIENT, problem -> {})
                .connect(cluster);
    }

    /**
     * During a merge, JGroups forgets that a member was reported dead. A process that is killed at such a moment would be noticed only
     * seconds later, like a silent one.
     */
    @Test
    void who_is_dead_is_reported_until_it_is_excluded() {
        Address self = Util.createRandomAddress();
        Address dead = Util.createRandomAddress();
        DeathCheck check = new DeathCheck();
        check.setDownProtocol(new Protocol() {
            @Override
            public Object down(Event event) {
                return null;
            }
        });
        check.down(new Event(Event.VIEW_CHANGE, View.create(self, 1, self, dead)));
        AtomicInteger reports = new AtomicInteger();

        check.exclude(dead, new Protocol() {
            @Override
            public Object up(Event event) {
                if (reports.incrementAndGet() == 3) {
                    check.down(new Event(Event.VIEW_CHANGE, View.create(self, 2, self)));
                }
                return null;
            }
        });

        assertThat(reports).hasValue(3);
    }
}
