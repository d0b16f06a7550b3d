package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.stack.Protocol;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * During a merge, JGroups forgets that a member was reported dead. A process that was killed at such a moment was noticed
 * seconds later, like a silent one.
 */
class DeathDuringAMergeTest {
    private final Address self = UUID.randomUUID();
    private final Address dead = UUID.randomUUID();

    @Test
    void who_is_dead_is_reported_until_it_is_excluded() {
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
