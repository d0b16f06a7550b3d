package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.clash.KeyCollisionWatch;
import dev.highlander.internal.request.ClaimsMessage.Claim;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClaimsMessageTest {
    private static final Claim FAILED = new Claim(Key.of("mail relay"), Share.HAS, "Failed.", true);
    private static final Claim DRAINED = new Claim(Key.of("poller"), Share.LEAVES, "", false);

    @Test
    void nodes_of_all_versions_understand_each_other() {
        String text = "claims 7 web-1 whole mail+relay has Failed. poller leaves ;claims-grave 1";
        Claim healthy = new Claim(Key.of("healthy"), Share.HAS, "", false);

        assertThat(ClaimsMessage.write("7", "web-1", Stream.of(DRAINED, healthy, FAILED), List.of()))
                .isEqualTo(text);
        assertThat(ClaimsMessage.in(List.of("claims 7 web-1 whole", text, "claims 8 b whole broken", "roll 9 all")))
                .containsExactly(new ClaimsMessage("7", "web-1", true, List.of(FAILED, DRAINED), List.of()));
    }

    @Test
    void a_child_that_is_not_ready_is_marked_after_the_list() {
        Claim starting = new Claim(Key.of("search"), Share.HAS, "", "", false, true);
        String text = ClaimsMessage.write("7", "a", Stream.of(starting, FAILED), List.of());

        assertThat(text)
                .isEqualTo("claims 7 a whole mail+relay has Failed. search has ;claims-grave 1;claims-starting 1");
        assertThat(ClaimsMessage.in(List.of(text)).get(0).claims()).containsExactly(FAILED, starting);
        assertThat(ClaimsMessage.write("7", "a", Stream.generate(() -> starting).limit(1000), List.of()))
                .hasSizeLessThanOrEqualTo(Messages.MAX_LENGTH);
    }

    @Test
    void a_problem_keeps_its_form_and_a_long_one_keeps_its_code() {
        List<Problem> problems =
                List.of(new Problem("EVICTION", "It evicts.", "Stop it."), new Problem("LONG", "", "?".repeat(2000)));

        assertThat(ClaimsMessage.write("7", "a", Stream.empty(), problems))
                .startsWith("claims 7 a whole;claims-problem EVICTION It+evicts. Stop+it.;claims-problem LONG ")
                .hasSizeLessThan(Messages.MAX_LENGTH);
    }

    @Test
    void the_sign_of_life_of_a_node_without_claims_keeps_its_form() {
        assertThat(List.of(KeyCollisionWatch.WHO_IS_IDLE, KeyCollisionWatch.idle("web 1")))
                .containsExactly("list-idle", "node-idle web+1");
    }

    @Test
    void a_long_list_loses_its_plain_standbys_and_says_so() {
        Stream<Claim> standbys =
                IntStream.range(0, 1000).mapToObj(i -> new Claim(Key.of("key-" + i), Share.WAITS, "", false));

        List<Problem> problems = List.of(new Problem("SHARED_KEY", "Billing claims it; too.", "Use a namespace."));
        String text = ClaimsMessage.write("7", "web-1", Stream.concat(standbys, Stream.of(DRAINED, FAILED)), problems);

        assertThat(text).hasSizeLessThanOrEqualTo(Messages.MAX_LENGTH);
        ClaimsMessage read = ClaimsMessage.in(List.of(text)).get(0);
        assertThat(read.problems()).isEqualTo(problems);
        assertThat(read.isWhole()).isFalse();
        assertThat(read.claims()).startsWith(FAILED, DRAINED);
    }

    @Test
    void the_text_of_a_note_follows_the_list_so_that_it_is_not_taken_for_a_trouble() {
        Claim note = new Claim(Key.of("a"), Share.HAS, "Failed once.", "WORK_FAILED", false, false);
        Claim problem = new Claim(Key.of("b"), Share.HAS, "Fails.", "WORK_KEEPS_FAILING", true, false);

        String text = ClaimsMessage.write("7", "n", Stream.of(note, problem), List.of());

        assertThat(text)
                .isEqualTo("claims 7 n whole b has Fails. a has ;claims-grave 1"
                        + ";claims-codes WORK_KEEPS_FAILING WORK_FAILED;claims-note 1 Failed+once.");
        assertThat(ClaimsMessage.in(List.of(text)).get(0).claims()).containsExactly(problem, note);
        assertThat(ClaimsMessage.write("7", "n", Stream.generate(() -> note).limit(1000), List.of()))
                .hasSizeLessThanOrEqualTo(Messages.MAX_LENGTH);
    }

    @Test
    void codes_follow_the_list_so_that_the_list_alone_shows_a_fault_but_no_intended_stop() {
        Claim stopped = new Claim(Key.of("a"), Share.HAS, Trouble.STOPPED.text(), "STOPPED", false, false);
        Claim failed = new Claim(Key.of("b"), Share.HAS, "Failed.", "OF_A_LATER_VERSION", true, false);

        String text = ClaimsMessage.write("7", "n", Stream.of(DRAINED, stopped, failed), List.of());

        assertThat(text)
                .isEqualTo(
                        "claims 7 n whole b has Failed. a has  poller leaves ;claims-grave 1;claims-codes OF_A_LATER_VERSION STOPPED");
        assertThat(ClaimsMessage.in(List.of(text)).get(0).claims()).containsExactly(failed, stopped, DRAINED);
        assertThat(ClaimsMessage.write("7", "n", Stream.generate(() -> stopped).limit(1000), List.of()))
                .hasSizeLessThanOrEqualTo(Messages.MAX_LENGTH);
    }
}
