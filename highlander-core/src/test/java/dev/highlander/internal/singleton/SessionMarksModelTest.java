package dev.highlander.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Searches all states of a model of the marks that outlast a transaction, as {@code proof/spec/fence.md} specifies them. The old node works
 * on one session, and then lends it to a request. Meanwhile a second term clears, which is its successor or belongs to another deployment.
 */
class SessionMarksModelTest {
    enum Setup {
        /** The marks stay on the session until a request borrows it. */
        BOOT_POOL,
        POSTGRES,
        MYSQL,
        /** The work is a single write, and the old node aborts its connection before a successor starts. */
        AUTOCOMMIT
    }

    enum Rule {
        NAME_STORE,
        CHECK_COMMIT,
        RESET,
        REMOVE_MARKS,
        SPARE_IDLE,
        SPARE_YOUNGER,
        END_ONLY_THE_SAME,
        DISCARD_IF_OVERTAKEN
    }

    enum Outcome {
        ENDS_PREDECESSOR,
        REQUEST_COMMITS,
        COMMITS_AFTER_SUCCESSORS_WORK,
        ENDS_REQUEST,
        ENDS_OTHER_DEPLOYMENT
    }

    private enum Step {
        MARK,
        CHECK,
        SEND_WORK,
        AWAIT_ANSWER,
        SEND_COMMIT,
        BEGIN_UNMARK,
        END_UNMARK,
        RETURN_TO_POOL,
        BEGIN_REQUEST,
        COMMIT_REQUEST
    }

    private enum SecondTerm {
        NOT_BEGUN,
        BEGUN,
        HAS_LISTED,
        WORKS
    }

    private enum Message {
        NONE,
        WORK,
        COMMIT
    }

    private enum Activity {
        IDLE,
        WORK,
        UNMARK,
        REQUEST,
        ENDED
    }

    /** @param isYounger whether the activity has begun after the second term */
    private record Session(boolean isMarked, Activity activity, boolean isYounger) {}

    /** @param listed the activity of the session when the second term has listed it */
    private record State(int stepsDone, Message onItsWay, Session session, SecondTerm second, Activity listed) {
        State next(Message message, Session changed) {
            return new State(stepsDone + 1, message, changed, second, listed);
        }

        State delivered(Session changed) {
            return new State(stepsDone, Message.NONE, changed, second, listed);
        }

        State with(SecondTerm term, Activity seen) {
            return new State(stepsDone, onItsWay, session, term, seen);
        }

        Session doing(Activity activity) {
            return new Session(session.isMarked, activity, second != SecondTerm.NOT_BEGUN);
        }
    }

    @ParameterizedTest
    @EnumSource
    void the_rules_end_nothing_but_an_earlier_copys_work(Setup setup) {
        assertThat(search(setup, EnumSet.allOf(Rule.class)))
                .containsOnly(Outcome.ENDS_PREDECESSOR, Outcome.REQUEST_COMMITS);
    }

    @ParameterizedTest
    @CsvSource({
        "NAME_STORE, BOOT_POOL, ENDS_OTHER_DEPLOYMENT",
        "CHECK_COMMIT, BOOT_POOL, COMMITS_AFTER_SUCCESSORS_WORK",
        "RESET, AUTOCOMMIT, COMMITS_AFTER_SUCCESSORS_WORK",
        "REMOVE_MARKS, BOOT_POOL, ENDS_REQUEST",
        "REMOVE_MARKS, MYSQL, ENDS_REQUEST",
        "SPARE_IDLE, BOOT_POOL, ENDS_REQUEST",
        "SPARE_YOUNGER, BOOT_POOL, ENDS_REQUEST",
        "END_ONLY_THE_SAME, BOOT_POOL, ENDS_REQUEST",
        "DISCARD_IF_OVERTAKEN, MYSQL, ENDS_REQUEST"
    })
    void each_rule_is_needed(Rule missing, Setup setup, Outcome harm) {
        assertThat(search(setup, EnumSet.complementOf(EnumSet.of(missing)))).contains(harm);
    }

    private static Set<Outcome> search(Setup setup, Set<Rule> rules) {
        Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
        new Search(setup, rules, true, outcomes).run();
        new Search(setup, rules, false, outcomes).run();
        return outcomes;
    }

    private static final class Search {
        private final Setup setup;
        private final Set<Rule> rules;
        private final boolean isSuccessor;
        private final Set<Outcome> outcomes;
        private final List<Step> program = new ArrayList<>();
        private final Set<State> seen = new HashSet<>();
        private final Queue<State> unvisited = new ArrayDeque<>();

        Search(Setup setup, Set<Rule> rules, boolean isSuccessor, Set<Outcome> outcomes) {
            this.setup = setup;
            this.rules = rules;
            this.isSuccessor = isSuccessor;
            this.outcomes = outcomes;
            program.addAll(List.of(Step.MARK, Step.CHECK, Step.SEND_WORK, Step.AWAIT_ANSWER));
            if (setup != Setup.AUTOCOMMIT) {
                addIf(Rule.CHECK_COMMIT, Step.CHECK);
                program.addAll(List.of(Step.SEND_COMMIT, Step.AWAIT_ANSWER));
            }
            if (setup == Setup.BOOT_POOL) {
                program.add(Step.RETURN_TO_POOL);
                addIf(Rule.REMOVE_MARKS, Step.BEGIN_UNMARK, Step.END_UNMARK);
            } else {
                addIf(Rule.REMOVE_MARKS, Step.BEGIN_UNMARK, Step.END_UNMARK);
                addIf(Rule.DISCARD_IF_OVERTAKEN, Step.CHECK);
                program.add(Step.RETURN_TO_POOL);
            }
            program.addAll(List.of(Step.BEGIN_REQUEST, Step.COMMIT_REQUEST));
        }

        private void addIf(Rule rule, Step... steps) {
            if (rules.contains(rule)) {
                program.addAll(List.of(steps));
            }
        }

        void run() {
            Session fresh = new Session(false, Activity.IDLE, false);
            reach(new State(0, Message.NONE, fresh, SecondTerm.NOT_BEGUN, Activity.IDLE));
            while (!unvisited.isEmpty()) {
                State state = unvisited.remove();
                if (state.session.activity != Activity.ENDED) {
                    stepOfOldNode(state);
                    stepOfServer(state);
                    stepOfSecondTerm(state);
                }
            }
        }

        private void reach(State state) {
            if (seen.add(state)) {
                unvisited.add(state);
            }
        }

        /** A failed check ends the program, because the connection is then discarded. */
        private void stepOfOldNode(State state) {
            if (state.stepsDone == program.size()) {
                return;
            }
            Step step = program.get(state.stepsDone);
            boolean isOvertaken = isSuccessor && state.second != SecondTerm.NOT_BEGUN;
            if ((step == Step.CHECK && isOvertaken) || (step == Step.AWAIT_ANSWER && state.onItsWay != Message.NONE)) {
                return;
            }
            if (step == Step.COMMIT_REQUEST) {
                outcomes.add(Outcome.REQUEST_COMMITS);
            }
            reach(
                    switch (step) {
                        case MARK -> state.next(Message.NONE, new Session(true, Activity.IDLE, isOvertaken));
                        case CHECK, AWAIT_ANSWER, RETURN_TO_POOL -> state.next(Message.NONE, state.session);
                        case SEND_WORK -> state.next(Message.WORK, state.session);
                        case SEND_COMMIT -> state.next(Message.COMMIT, state.session);
                        case BEGIN_UNMARK -> state.next(Message.NONE, state.doing(Activity.UNMARK));
                        case END_UNMARK -> state.next(Message.NONE, new Session(false, Activity.IDLE, false));
                        case BEGIN_REQUEST -> state.next(Message.NONE, state.doing(Activity.REQUEST));
                        case COMMIT_REQUEST -> state.next(Message.NONE, state.doing(Activity.IDLE));
                    });
        }

        /** A write in autocommit mode commits by itself, as if its commit had been sent with it. */
        private void stepOfServer(State state) {
            if (state.onItsWay == Message.WORK) {
                Message rest = setup == Setup.AUTOCOMMIT ? Message.COMMIT : Message.NONE;
                reach(new State(state.stepsDone, rest, state.doing(Activity.WORK), state.second, state.listed));
            } else if (state.onItsWay == Message.COMMIT) {
                if (isSuccessor && state.second == SecondTerm.WORKS) {
                    outcomes.add(Outcome.COMMITS_AFTER_SUCCESSORS_WORK);
                }
                reach(state.delivered(state.doing(Activity.IDLE)));
            }
        }

        private void stepOfSecondTerm(State state) {
            switch (state.second) {
                case NOT_BEGUN -> begin(state);
                case BEGUN ->
                    reach(state.with(
                            isListed(state.session) ? SecondTerm.HAS_LISTED : SecondTerm.WORKS,
                            state.session.activity));
                case HAS_LISTED -> end(state);
                case WORKS -> {}
            }
        }

        /** The statement that removes the marks counts as too short to last from before the term until its session is ended. */
        private void begin(State state) {
            if (state.session.activity == Activity.UNMARK) {
                return;
            }
            if (setup != Setup.AUTOCOMMIT || !isSuccessor) {
                reach(state.with(SecondTerm.BEGUN, state.listed));
                return;
            }
            boolean isDropped = state.onItsWay == Message.WORK && rules.contains(Rule.RESET);
            Message rest = isDropped ? Message.NONE : state.onItsWay;
            reach(new State(program.size(), rest, state.session, SecondTerm.BEGUN, state.listed));
        }

        private boolean isListed(Session session) {
            boolean isSpared = (rules.contains(Rule.SPARE_IDLE) && session.activity == Activity.IDLE)
                    || (rules.contains(Rule.SPARE_YOUNGER) && session.isYounger);
            return session.isMarked
                    && (isSuccessor || !rules.contains(Rule.NAME_STORE))
                    && (setup == Setup.MYSQL || !isSpared);
        }

        /** MySQL can only end a session by its number. */
        private void end(State state) {
            if (setup != Setup.MYSQL
                    && rules.contains(Rule.END_ONLY_THE_SAME)
                    && state.session.activity != state.listed) {
                reach(state.with(SecondTerm.BEGUN, state.listed));
            } else if (!isSuccessor) {
                outcomes.add(Outcome.ENDS_OTHER_DEPLOYMENT);
            } else {
                boolean mayServeRequest = state.stepsDone > program.lastIndexOf(Step.CHECK)
                        && state.stepsDone >= program.indexOf(Step.RETURN_TO_POOL)
                        && state.stepsDone < program.size();
                outcomes.add(mayServeRequest ? Outcome.ENDS_REQUEST : Outcome.ENDS_PREDECESSOR);
                reach(state.delivered(state.doing(Activity.ENDED)));
            }
        }
    }
}
