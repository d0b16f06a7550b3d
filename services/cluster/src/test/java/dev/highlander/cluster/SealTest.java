package dev.highlander.cluster;

import static dev.highlander.cluster.Wire.SECRET;
import static dev.highlander.cluster.Wire.WRONG_SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Condition.Problem;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.crypto.SecretKey;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ByteArray;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class SealTest {
    private static final byte[] TEXT = "a message".getBytes(StandardCharsets.UTF_8);

    private final List<Problem> alarms = new ArrayList<>();
    private final Address one = UUID.randomUUID();
    private final Address other = UUID.randomUUID();

    /** Records what passes through a seal. */
    private static final class Ends extends Protocol {
        private final List<Message> messages = new ArrayList<>();

        @Override
        public Object down(Message message) {
            messages.add(message);
            return null;
        }

        @Override
        public Object up(Message message) {
            messages.add(message);
            return null;
        }
    }

    private final class Node {
        private final Ends below = new Ends();
        private final Ends above = new Ends();
        private final Seal seal;

        Node(Address address, ClusterSecret secret, String cluster) {
            seal = new Seal(secret, cluster, alarms::add);
            seal.setDownProtocol(below);
            seal.setUpProtocol(above);
            seal.setAddress(address);
        }

        Message sealed(Address to) {
            seal.down(new BytesMessage(to, TEXT));
            return below.messages.get(below.messages.size() - 1);
        }

        List<Message> hears(Message message) {
            above.messages.clear();
            seal.up(message);
            return above.messages;
        }
    }

    private Node node(Address address) {
        return new Node(address, SECRET, "orders");
    }

    @Test
    void what_one_has_sealed_the_other_one_hears() {
        Message sealed = node(one).sealed(other);

        assertThat(new String(sealed.getArray(), StandardCharsets.ISO_8859_1)).doesNotContain("a message");
        assertThat(node(other).hears(sealed)).hasSize(1);
        assertThat(alarms).isEmpty();
    }

    @Test
    void what_was_recorded_is_not_heard_again() {
        Message sealed = node(one).sealed(other);
        Node receiver = node(other);
        receiver.hears(sealed);

        assertThat(receiver.hears(sealed)).isEmpty();
    }

    @Test
    void what_is_for_one_is_not_heard_by_another() {
        Message sealed = node(one).sealed(other);

        assertThat(node(UUID.randomUUID()).hears(sealed)).isEmpty();
    }

    @Test
    void whoever_claims_to_have_sent_it_is_not_believed() {
        Message sealed = node(one).sealed(other).setSrc(UUID.randomUUID());

        assertThat(node(other).hears(sealed)).isEmpty();
        assertThat(alarms).extracting(Problem::code).containsExactly("WRONG_SECRET");
    }

    @Test
    void another_secret_another_cluster_and_any_other_bit_are_refused() {
        Message sealed = node(one).sealed(other);
        assertThat(new Node(other, WRONG_SECRET, "orders").hears(sealed)).isEmpty();
        assertThat(new Node(other, SECRET, "other").hears(sealed)).isEmpty();
        Seal seal = node(other).seal;
        for (int bit = 0; bit < sealed.getLength() * 8; bit++) {
            byte[] changed = Arrays.copyOf(sealed.getArray(), sealed.getLength());
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> seal.open(changed, 0, changed.length))
                    .isInstanceOf(GeneralSecurityException.class);
        }
    }

    @Test
    void a_flood_of_strangers_messages_is_told_of_now_and_then() {
        Node receiver = node(other);
        for (int i = 0; i < 1000; i++) {
            receiver.hears(new BytesMessage(other, TEXT).setSrc(UUID.randomUUID()));
        }

        assertThat(alarms).hasSizeLessThan(100).isNotEmpty();
    }

    @Test
    void a_forged_message_does_not_spoil_the_next_one() {
        Node sender = node(one);
        Node receiver = node(other);
        Message forged = sender.sealed(other);
        forged.getArray()[forged.getLength() - 1] ^= 1;

        assertThat(receiver.hears(forged)).isEmpty();
        assertThat(receiver.hears(sender.sealed(other))).hasSize(1);
    }

    @Test
    void many_threads_seal_and_open_at_once() throws Exception {
        Seal seal = node(one).seal;
        Callable<Void> traffic = () -> {
            for (int i = 0; i < 2000; i++) {
                byte[] sealed = seal.close(new ByteArray(TEXT));
                assertThat(seal.open(sealed, 0, sealed.length)).isEqualTo(TEXT);
            }
            return null;
        };
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Void> each : threads.invokeAll(Collections.nCopies(4, traffic))) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void the_key_of_a_cluster_is_derived_once() {
        SecretKey first = SECRET.keyOf("orders");

        assertThat(SECRET.keyOf("orders")).isSameAs(first);
    }

    @Test
    void no_nonce_comes_twice() throws GeneralSecurityException {
        Set<List<Byte>> nonces = new HashSet<>();
        for (Seal seal : List.of(node(one).seal, node(one).seal)) {
            for (int i = 0; i < 1000; i++) {
                byte[] sealed = seal.close(new ByteArray(TEXT));
                List<Byte> nonce = new ArrayList<>();
                for (int j = 0; j < 12; j++) {
                    nonce.add(sealed[j]);
                }
                assertThat(nonces.add(nonce)).isTrue();
            }
        }
    }

    @Test
    void a_window_knows_what_has_come_and_takes_what_is_too_old_for_that() {
        ReplayWindow window = new ReplayWindow();
        assertThat(window.recordIfNew(1, 5)).isTrue();
        assertThat(window.recordIfNew(1, 3)).as("overtaken").isTrue();
        assertThat(window.recordIfNew(1, 3)).isFalse();
        assertThat(window.recordIfNew(2, 3)).as("of another process").isTrue();
        assertThat(window.recordIfNew(1, 5 + ReplayWindow.SPAN)).isTrue();
        assertThat(window.recordIfNew(1, 5)).as("far behind").isFalse();
        assertThat(window.recordIfNew(1, 6)).isTrue();
        assertThat(window.recordIfNew(1, 6)).isFalse();
        assertThat(window.recordIfNew(1, 4_294_967_295L)).isTrue();
        assertThat(window.recordIfNew(1, 4_294_967_295L)).isFalse();
        assertThat(window.recordIfNew(1, 4_294_967_294L)).isTrue();
        for (long process = 10; process < 10 + ReplayWindow.MAX_SENDERS; process++) {
            assertThat(window.recordIfNew(process, 1)).isTrue();
        }
    }
}
