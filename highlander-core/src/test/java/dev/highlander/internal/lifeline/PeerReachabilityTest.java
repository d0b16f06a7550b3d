package dev.highlander.internal.lifeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition.Problem;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerReachabilityTest {
    private static final long LEASE = 1_000;
    private static final Announcement HOLDER =
            new Announcement(ProcessInstanceId.random(), ListenAddress.parse("10.0.0.5:7000"));

    private final PeerReachability standby = new PeerReachability("web 2", LEASE);
    private final PeerReachability holder = new PeerReachability("web 1", LEASE);

    private List<String> look(boolean answers, long now) {
        List<String> messages = standby.look(Set.of(HOLDER), answers ? Set.of(HOLDER.process()) : Set.of(), now);
        messages.forEach(text -> holder.heard(text, List.of(HOLDER), now));
        holder.look(Set.of(), Set.of(), now);
        return messages;
    }

    @Test
    void both_nodes_have_a_problem_after_three_silent_leases_until_an_answer_comes() {
        look(false, 0);
        assertThat(look(false, 3 * LEASE - 1)).isEmpty();
        assertThat(standby.problem()).isEmpty();

        assertThat(look(false, 3 * LEASE))
                .singleElement()
                .asString()
                .matches(PeerReachability::mayConcern)
                .doesNotContain(HOLDER.process().hex());
        assertThat(standby.problem().map(Problem::code)).contains("PEER_NOT_REACHED");
        assertThat(holder.problem().orElseThrow().toString()).contains("web 2", "10.0.0.5:7000", "[NOT_REACHED]");

        assertThat(look(true, 4 * LEASE)).singleElement().matches(PeerReachability::mayConcern);
        assertThat(standby.problem()).isEmpty();
        assertThat(holder.problem()).isEmpty();
        assertThat(look(true, 40 * LEASE)).isEmpty();
    }

    @Test
    void a_complaint_lasts_while_it_is_repeated_and_expires_after_its_sender_has_left() {
        look(false, 0);
        for (long now = 3 * LEASE; now <= 12 * LEASE; now += LEASE) {
            assertThat(look(false, now)).hasSize(now % (3 * LEASE) == 0 ? 1 : 0);
            assertThat(holder.problem()).isPresent();
        }

        standby.look(Set.of(), Set.of(), 13 * LEASE);
        holder.look(Set.of(), Set.of(), 18 * LEASE);

        assertThat(standby.problem()).isEmpty();
        assertThat(holder.problem()).isEmpty();
    }

    @Test
    void another_process_at_the_same_address_is_not_meant() {
        standby.look(Set.of(HOLDER), Set.of(), 0);
        String complaint = standby.look(Set.of(HOLDER), Set.of(), 3 * LEASE).get(0);

        holder.heard(
                complaint + ";unreached;reached %",
                List.of(new Announcement(ProcessInstanceId.random(), HOLDER.at())),
                0);

        assertThat(holder.problem()).isEmpty();
    }
}
