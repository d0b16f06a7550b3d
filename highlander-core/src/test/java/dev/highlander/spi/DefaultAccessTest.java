package dev.highlander.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The methods that 0.3.0 had for visitors work for those who override them, and for those who call them. */
@SuppressWarnings("deprecation")
class DefaultAccessTest {
    private static final KeyDirectory KEYS = List::of;
    private static final Optional<Map<String, String>> NOTES = Optional.of(Map.of("id", "text"));
    private static final JobRecords RECORDS = JobRecords.none(new Problem("OWN", "None.", "None."));
    private static final Messages NODES = new MessageBoard(text -> {});

    private abstract static class WithoutNodes implements LockService {
        @Override
        public Locks open(Node node, Lease lease) {
            throw new AssertionError("A visitor has opened a node.");
        }

        @Override
        public Guarantee guarantee(Lease lease) {
            return LocalLocks.GUARANTEE;
        }
    }

    private static final class Former extends WithoutNodes {
        @Override
        public KeyDirectory keyDirectory() {
            return KEYS;
        }

        @Override
        public Optional<Map<String, String>> notes() {
            return NOTES;
        }

        @Override
        public <T> T visitJobRecords(Function<JobRecords, T> work) {
            return work.apply(RECORDS);
        }

        @Override
        public <T> T visit(Visit<T> visit) throws InterruptedException {
            return visit.with(NODES, Optional.empty(), Duration.ZERO);
        }

        @Override
        public boolean guardsTextsLikeNotes() {
            return true;
        }
    }

    @Test
    void the_access_uses_the_deprecated_methods_that_a_service_overrides() throws Exception {
        try (Access access = new Former().visit()) {
            assertThat(access.keys()).isSameAs(KEYS);
            assertThat(access.notes()).isEqualTo(NOTES);
            assertThat(access.<JobRecords>withJobRecords(records -> records)).isSameAs(RECORDS);
            assertThat(access.<Messages>withMessages((nodes, notes, timeout) -> nodes))
                    .isSameAs(NODES);
            assertThat(access.storesAllRequests()).isTrue();
        }
    }

    @Test
    void the_deprecated_methods_use_the_access_that_a_service_has() throws Exception {
        LockService service = new WithoutNodes() {
            @Override
            public Access visit() {
                return () -> KEYS;
            }
        };

        assertThat(service.keyDirectory()).isSameAs(KEYS);
        assertThat(service.notes()).isEmpty();
        assertThat(service.visitJobRecords(JobRecords::absence)).isPresent();
        assertThatThrownBy(() -> service.visit((nodes, notes, timeout) -> nodes))
                .isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void a_service_may_hand_out_the_default_access_of_another() {
        LockService wrapper = new WithoutNodes() {
            @Override
            public Access visit() {
                return new Former().visit();
            }
        };

        assertThat(wrapper.keyDirectory()).isSameAs(KEYS);
    }
}
