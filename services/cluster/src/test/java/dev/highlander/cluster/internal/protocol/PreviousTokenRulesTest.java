package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.SETTINGS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.ConflictResolver;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Ack;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Grants;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Revokes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A coordinator names no previous term if another view may have had one since. A job would otherwise repeat a tick of that term. */
class PreviousTokenRulesTest {
    private PreviousTokens tokens;
    private ClusterView view = Cast.view(1, A, B);
    private long lastToken;

    @ParameterizedTest
    @CsvSource({"2,true", "3,false"})
    void a_missed_view_ends_the_knowledge(long next, boolean isKnown) {
        grantInFirstView(true);
        install(next, true);
        assertThat(grantNamesPrevious()).isEqualTo(isKnown);
    }

    @ParameterizedTest
    @CsvSource({
        "true,true,true,true",
        "true,true,false,false",
        "true,false,true,true",
        "false,true,false,true",
        "false,false,true,false"
    })
    void a_registry_that_never_opened_may_end_the_knowledge(
            boolean hasQuorum, boolean firstOpened, boolean secondOpened, boolean isKnown) {
        grantInFirstView(hasQuorum);
        install(2, firstOpened);
        install(3, secondOpened);
        assertThat(grantNamesPrevious()).isEqualTo(isKnown);
    }

    @ParameterizedTest
    @CsvSource({"false,5,false", "false,0,true", "true,5,true"})
    void without_a_quorum_a_newcomer_that_has_started_a_child_ends_the_knowledge(
            boolean hasQuorum, long started, boolean isKnown) {
        grantInFirstView(hasQuorum);
        install(2, true);
        tokens.hear(C, new Ack(view.id(), -1, started));
        assertThat(grantNamesPrevious()).isEqualTo(isKnown);
    }

    @ParameterizedTest
    @CsvSource({"false,false,true", "true,false,false", "false,true,false"})
    void the_last_message_of_a_coordinator_is_void_after_a_rival_view_or_a_new_join(
            boolean isRival, boolean rejoins, boolean isKnown) {
        grantInFirstView(true);
        Revokes farewell =
                Cast.sent(tokens.farewell(A, registry(true)), B, Revokes.class).get(0);
        tokens = new PreviousTokens(true, true);
        tokens.install(isRival ? Cast.view(1, C, B) : view, null);
        tokens.hear(A, farewell);
        if (rejoins) {
            tokens.leave();
        }
        view = Cast.view(2, B, C);
        tokens.install(view, null);
        assertThat(grantNamesPrevious()).isEqualTo(isKnown);
    }

    private void grantInFirstView(boolean hasQuorum) {
        tokens = new PreviousTokens(hasQuorum, true);
        tokens.install(view, null);
        assertThat(grantNamesPrevious()).isFalse();
    }

    private void install(long number, boolean hasLastOpened) {
        Registry ended = registry(hasLastOpened);
        view = Cast.view(number, A, B, C);
        tokens.install(view, ended);
    }

    private Registry registry(boolean isOpen) {
        Registry registry = new Registry(
                SETTINGS,
                new RegistryRules(),
                view,
                Cast.who(A, SETTINGS),
                ConflictResolver.oldestTerm(),
                new HighestToken(),
                0,
                0);
        registry.on(List.of(new Event.Wake()), Cast.at(isOpen ? SteppedCluster.SETTLE : 0));
        return registry;
    }

    private boolean grantNamesPrevious() {
        Grants grants = new Grants(view.id(), 1, List.of(Cast.term(KEY, ++lastToken)));
        return !Cast.sent(tokens.amend(List.of(new Action.Send(B, grants))), B, Revokes.class)
                .isEmpty();
    }
}
