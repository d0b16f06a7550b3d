package dev.highlander.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Searches all states of a model of how a term on Postgres treats an idle session with the marks of its key, as {@code proof/spec/fence.md}
 * specifies it. That session awaits a write from a sidecar, or it waits in a pool, which checks it if it has been idle for long.
 */
class IdleSessionModelTest {
    enum Rule {
        END_IDLE,
        ONLY_AFTER_FAILURE,
        ONLY_LONG_IDLE,
        ONLY_OTHER_NODE,
        TEST_AGAIN
    }

    enum Outcome {
        ENDS_IDLE_SESSION,
        WRITES_AFTER_SUCCESSORS_WORK,
        FAILS_REQUEST,
        ENDS_OWN_SESSION,
        ENDS_IN_HANDOVER
    }

    private enum Place {
        AWAITS_SIDECAR,
        IN_POOL,
        /** A request has got it, and removes the marks at once. */
        LENT,
        UNMARKED,
        ENDED
    }

    private enum Successor {
        BEGUN,
        HAS_LISTED,
        WORKS
    }

    private record State(boolean isFailure, boolean isOwn, Place place, boolean isLongIdle, Successor successor) {
        State with(Place other, boolean isLong) {
            return new State(isFailure, isOwn, other, isLong, successor);
        }

        State with(Successor step) {
            return new State(isFailure, isOwn, place, isLongIdle, step);
        }
    }

    @Test
    void the_rules_prevent_a_late_write_and_harm_nobody() {
        assertThat(new Search(EnumSet.allOf(Rule.class)).run()).containsOnly(Outcome.ENDS_IDLE_SESSION);
    }

    @ParameterizedTest
    @CsvSource({
        "END_IDLE, WRITES_AFTER_SUCCESSORS_WORK",
        "ONLY_AFTER_FAILURE, ENDS_IN_HANDOVER",
        "ONLY_LONG_IDLE, FAILS_REQUEST",
        "ONLY_OTHER_NODE, ENDS_OWN_SESSION",
        "TEST_AGAIN, FAILS_REQUEST"
    })
    void each_rule_is_needed(Rule missing, Outcome harm) {
        assertThat(new Search(EnumSet.complementOf(EnumSet.of(missing))).run()).contains(harm);
    }

    private static final class Search {
        private final Set<Rule> rules;
        private final Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
        private final Set<State> seen = new HashSet<>();
        private final Queue<State> unvisited = new ArrayDeque<>();

        Search(Set<Rule> rules) {
            this.rules = rules;
        }

        /** A write is left in a sidecar only by a failure, whose takeover takes so long that the session is long idle by then. */
        Set<Outcome> run() {
            reach(new State(true, false, Place.AWAITS_SIDECAR, true, Successor.BEGUN));
            reach(new State(true, false, Place.IN_POOL, false, Successor.BEGUN));
            reach(new State(true, true, Place.IN_POOL, false, Successor.BEGUN));
            reach(new State(false, false, Place.IN_POOL, false, Successor.BEGUN));
            while (!unvisited.isEmpty()) {
                State state = unvisited.remove();
                stepOfSession(state);
                stepOfSuccessor(state);
            }
            return outcomes;
        }

        private void reach(State state) {
            if (seen.add(state)) {
                unvisited.add(state);
            }
        }

        private void stepOfSession(State state) {
            switch (state.place) {
                case AWAITS_SIDECAR -> {
                    if (state.successor == Successor.WORKS) {
                        outcomes.add(Outcome.WRITES_AFTER_SUCCESSORS_WORK);
                    }
                    reach(state.with(Place.UNMARKED, false));
                }
                case IN_POOL -> {
                    reach(state.with(Place.IN_POOL, true));
                    reach(state.with(Place.LENT, false)); // the pool's check counts as a statement
                }
                case LENT -> reach(state.with(Place.UNMARKED, false));
                case UNMARKED, ENDED -> {}
            }
        }

        private void stepOfSuccessor(State state) {
            switch (state.successor) {
                case BEGUN -> reach(state.with(isListed(state) ? Successor.HAS_LISTED : Successor.WORKS));
                case HAS_LISTED -> {
                    if (isListed(state) || !rules.contains(Rule.TEST_AGAIN)) {
                        outcomes.add(resultOfEnding(state));
                        reach(state.with(Place.ENDED, false).with(Successor.WORKS));
                    } else {
                        reach(state.with(Successor.BEGUN));
                    }
                }
                case WORKS -> {}
            }
        }

        private boolean isListed(State state) {
            return rules.contains(Rule.END_IDLE)
                    && state.place != Place.UNMARKED
                    && (state.isFailure || !rules.contains(Rule.ONLY_AFTER_FAILURE))
                    && (state.isLongIdle || !rules.contains(Rule.ONLY_LONG_IDLE))
                    && (!state.isOwn || !rules.contains(Rule.ONLY_OTHER_NODE));
        }

        private static Outcome resultOfEnding(State state) {
            if (!state.isLongIdle) {
                return Outcome.FAILS_REQUEST;
            }
            if (state.isOwn) {
                return Outcome.ENDS_OWN_SESSION;
            }
            return state.isFailure ? Outcome.ENDS_IDLE_SESSION : Outcome.ENDS_IN_HANDOVER;
        }
    }
}
