package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.SimJudge;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Nodes that listen, step by step. Time stands still unless a test lets it pass, so no step can rest on a poll. */
final class CertificatesTest {
    private static final long L = Lease.DEFAULT.nanos();

    private final SimTables tables = new SimTables(new Mistakes(), false, L, new SimJudge());
    private final List<Node> nodes = new ArrayList<>();
    private long now = L;

    private final class Node {
        final TableProtocol protocol;
        final List<Action.Grant> grants = new ArrayList<>();
        final List<Request> requests = new ArrayList<>();
        final List<String> texts = new ArrayList<>();
        Set<String> watched = Set.of();
        int nudges;
        String guard = "";
        /** Such a request waits until {@link #reply}. */
        Predicate<Request> stalls = request -> false;

        Action.Send stalled;
        private int runs;

        Node(String name, boolean listens) {
            protocol = new TableProtocol(
                    new TableRules(Lease.DEFAULT), () -> name + ++runs, listens ? () -> name + guard : null);
            nodes.add(this);
            on(new Event.Claim(1, "key", "key", listens));
        }

        void on(Event event) {
            for (Action action : protocol.on(event, new Moment(now, 0, now / 1000))) {
                if (action instanceof Action.Grant grant) {
                    grants.add(grant);
                } else if (action instanceof Action.Watch watch) {
                    watched = watch.processes();
                } else if (action instanceof Action.Nudge) {
                    nudges++;
                } else if (action instanceof Action.Told told) {
                    texts.add(told.text());
                } else if (action instanceof Action.Send send) {
                    requests.add(send.request());
                    stalled = send;
                }
            }
            if (stalled != null && !stalls.test(stalled.request())) {
                reply();
            }
        }

        void reply() {
            reply(tables.execute(stalled.request(), Set.copyOf(tables.lives()), now));
        }

        void reply(Reply reply) {
            long number = stalled.number();
            stalled = null;
            on(new Event.Replied(number, reply));
        }

        void stop() {
            on(new Event.Withdraw(1));
            on(new Event.Release(grants.get(0).hold()));
        }
    }

    /** Each node gets a tick only when it has asked for one. */
    private void pass(long length) {
        for (long end = now + length; now < end; now += L / 1000) {
            nodes.stream().filter(node -> node.protocol.wakeAt() <= now).forEach(node -> node.on(new Event.Wake()));
        }
    }

    private Node holder() {
        Node holder = new Node("holder", true);
        pass(2 * L);
        assertThat(holder.grants).hasSize(1);
        return holder;
    }

    /** Returns a node that has taken the key, and waits for the reply to its announcement. */
    private Node announcing(Node holder) {
        Node next = new Node("next", true);
        next.stalls = Request.Announce.class::isInstance;
        holder.stop();
        next.on(new Event.Nudged());
        assertThat(next.stalled.request()).isInstanceOf(Request.Announce.class);
        assertThat(next.grants).isEmpty();
        return next;
    }

    @Test
    void a_certificate_hands_the_key_over_with_the_previous_token() {
        Node holder = holder();
        Node standby = new Node("standby", true);
        pass(L / 2);
        assertThat(standby.watched).containsExactly("holder");

        standby.on(new Event.Certified("holder"));

        assertThat(standby.grants.get(0).previous())
                .hasValue(holder.grants.get(0).token());
        assertThat(standby.watched).isEmpty();
    }

    @Test
    void a_nudged_standby_hears_the_last_texts_and_takes_the_key() {
        Node holder = holder();
        Node standby = new Node("standby", true);
        holder.on(new Event.Say("last words"));
        holder.stop();
        assertThat(holder.nudges).isOne();

        standby.on(new Event.Nudged());

        assertThat(standby.grants).hasSize(1);
        assertThat(standby.requests.stream().map(request -> request.getClass().getSimpleName()))
                .endsWith("Poll", "Hear", "CreateAndFindFree", "Take", "Announce");
        assertThat(standby.texts).containsExactly("last words");
    }

    @Test
    void a_standby_that_reads_before_the_announcement_reads_again_soon() {
        Node next = announcing(holder());
        Node third = new Node("third", true);
        next.reply();
        assertThat(third.watched).isEmpty();

        pass(L / 100);

        assertThat(third.watched).containsExactly("next");
    }

    @Test
    void a_node_that_has_released_the_key_watches_the_next_holder_and_takes_it_back() {
        Node holder = holder();
        Node next = new Node("next", true);
        pass(L / 2);
        holder.on(new Event.Release(holder.grants.get(0).hold()));
        next.on(new Event.Nudged());
        pass(L / 100);

        holder.on(new Event.Certified("next"));

        assertThat(holder.grants).hasSize(2);
    }

    @Test
    void a_term_starts_although_its_announcement_fails() {
        Node next = announcing(holder());

        next.reply(new Reply.None());

        assertThat(next.grants).hasSize(1);
        assertThat(next.protocol.hasSetbacks()).isFalse();
    }

    @Test
    void a_node_that_closes_during_the_announcement_starts_nothing_and_leaves() {
        Node next = announcing(holder());

        next.on(new Event.Close());
        next.reply();

        assertThat(next.grants).isEmpty();
        assertThat(next.protocol.isFinished()).isTrue();
    }

    @Test
    void a_run_that_ends_during_the_announcement_starts_nothing_and_takes_the_key_again() {
        Node next = announcing(holder());
        String ended = ((Request.Announce) next.stalled.request()).life();
        next.stalls = request -> false;
        next.stalled = null;

        now += L;
        pass(L);

        assertThat(next.grants).singleElement().extracting(Action.Grant::life).isNotEqualTo(ended);
    }

    @Test
    void a_node_that_does_not_listen_sends_nothing_about_certificates() {
        Node holder = holder();
        Node plain = new Node("plain", false);
        pass(L);
        holder.stop();
        pass(L);

        assertThat(plain.grants).hasSize(1);
        assertThat(plain.requests).noneMatch(Request.AboutCertificates.class::isInstance);
    }

    @Test
    void a_key_without_an_announcement_costs_one_read_a_lease() {
        new Node("plain", false);
        pass(2 * L);
        Node standby = new Node("standby", true);
        pass(L / 2);
        standby.requests.clear();

        pass(5 * L);

        assertThat(standby.requests)
                .filteredOn(Request.ReadTerms.class::isInstance)
                .hasSize(5);
    }

    @Test
    void a_term_does_not_start_if_its_guard_was_replaced_during_the_announcement() {
        Node next = announcing(holder());
        next.guard = " with another guard";
        next.reply();
        assertThat(next.grants).isEmpty();
    }

    @Test
    void a_certificate_does_not_end_the_first_wait_after_a_failover() {
        nodes.remove(holder());
        Node standby = new Node("standby", true);
        tables.failOver(now, 0);
        pass(L / 2);
        assertThat(standby.watched).containsExactly("holder");

        standby.on(new Event.Certified("holder"));
        assertThat(standby.grants).isEmpty();
    }
}
