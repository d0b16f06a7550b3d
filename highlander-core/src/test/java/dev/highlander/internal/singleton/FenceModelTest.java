package dev.highlander.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Searches all states of a model of {@code proof/spec/fence.md}, in which each of three terms clears the database and makes one transaction.
 * A process may freeze before any step, and the server may get a commit or obey a signal at any later time.
 */
class FenceModelTest {
    private static final int TERMS = 3;

    private enum Step {
        LIST,
        CHECK_LIST,
        END_LISTED,
        AWAIT_LISTED,
        MARK,
        CHECK_MARK,
        WORK,
        SEND_COMMIT
    }

    private enum Transaction {
        NONE,
        MARKED,
        HOLDS_ROWS,
        COMMIT_SENT,
        OVER;

        boolean isOpen() {
            return this != NONE && this != OVER;
        }
    }

    private enum Outcome {
        LAST_TERM_COMMITS,
        ENDS_PREDECESSOR,
        COMMITS_AFTER_SUCCESSORS_WORK,
        BLOCKS_SUCCESSOR,
        ENDS_SUCCESSOR
    }

    /** One term's process, and its session on the server. */
    private record Copy(int stepsDone, Set<Integer> listed, Transaction transaction, boolean isSignalled) {
        static final Copy NEW = new Copy(0, Set.of(), Transaction.NONE, false);

        Copy advanced() {
            return new Copy(stepsDone + 1, listed, transaction, isSignalled);
        }

        Copy listing(Set<Integer> terms) {
            return new Copy(stepsDone, terms, transaction, isSignalled);
        }

        Copy in(Transaction next) {
            return new Copy(stepsDone, listed, next, isSignalled);
        }

        Copy signalled() {
            return new Copy(stepsDone, listed, transaction, transaction.isOpen());
        }
    }

    private final List<Step> program = new ArrayList<>(List.of(Step.values()));
    private final Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);

    /** A state has one copy for each term that has begun. */
    private final Set<List<Copy>> seen = new HashSet<>();

    private final Queue<List<Copy>> unvisited = new ArrayDeque<>();

    @Test
    void the_rules_let_work_go_on_without_any_harm() {
        assertThat(search()).containsOnly(Outcome.LAST_TERM_COMMITS, Outcome.ENDS_PREDECESSOR);
    }

    @Test
    void a_check_before_the_mark_lets_a_woken_copy_block_and_commit() {
        Collections.swap(program, program.indexOf(Step.MARK), program.indexOf(Step.CHECK_MARK));

        assertThat(search()).contains(Outcome.COMMITS_AFTER_SUCCESSORS_WORK, Outcome.BLOCKS_SUCCESSOR);
    }

    @Test
    void a_check_before_the_list_lets_a_woken_copy_end_its_successor() {
        Collections.swap(program, program.indexOf(Step.LIST), program.indexOf(Step.CHECK_LIST));

        assertThat(search()).contains(Outcome.ENDS_SUCCESSOR);
    }

    @Test
    void without_the_wait_a_commit_overtakes_the_end_of_its_session() {
        program.remove(Step.AWAIT_LISTED);

        assertThat(search()).contains(Outcome.COMMITS_AFTER_SUCCESSORS_WORK);
    }

    private Set<Outcome> search() {
        reach(List.of(Copy.NEW));
        while (!unvisited.isEmpty()) {
            List<Copy> state = unvisited.remove();
            if (state.size() < TERMS) {
                List<Copy> takenOver = new ArrayList<>(state);
                takenOver.add(Copy.NEW);
                reach(takenOver);
            }
            for (int term = 0; term < state.size(); term++) {
                stepOfServer(state, term);
                if (mayGoOn(state, term)) {
                    reach(stepOfProcess(state, term));
                }
            }
        }
        return outcomes;
    }

    private void reach(List<Copy> state) {
        if (seen.add(state)) {
            unvisited.add(state);
        }
    }

    private boolean mayGoOn(List<Copy> state, int term) {
        Copy copy = state.get(term);
        if (copy.stepsDone == program.size()) {
            return false;
        }
        return switch (program.get(copy.stepsDone)) {
            case CHECK_LIST, CHECK_MARK -> term == state.size() - 1;
            case AWAIT_LISTED -> Collections.disjoint(copy.listed, openTransactions(state));
            case WORK, SEND_COMMIT -> copy.transaction.isOpen();
            case LIST, END_LISTED, MARK -> true;
        };
    }

    private List<Copy> stepOfProcess(List<Copy> state, int term) {
        Copy next = state.get(term).advanced();
        return switch (program.get(state.get(term).stepsDone)) {
            case LIST -> with(state, term, next.listing(openTransactions(state)));
            case END_LISTED -> endListed(with(state, term, next), term);
            case MARK -> with(state, term, next.in(Transaction.MARKED));
            case WORK -> with(state, term, next.in(Transaction.HOLDS_ROWS));
            case SEND_COMMIT -> with(state, term, next.in(Transaction.COMMIT_SENT));
            case CHECK_LIST, CHECK_MARK, AWAIT_LISTED -> with(state, term, next);
        };
    }

    private List<Copy> endListed(List<Copy> state, int term) {
        List<Copy> next = new ArrayList<>(state);
        for (int other : state.get(term).listed) {
            outcomes.add(other < term ? Outcome.ENDS_PREDECESSOR : Outcome.ENDS_SUCCESSOR);
            next.set(other, state.get(other).signalled());
        }
        return next;
    }

    private void stepOfServer(List<Copy> state, int term) {
        Copy copy = state.get(term);
        boolean commits = copy.transaction == Transaction.COMMIT_SENT;
        boolean successorHasWorked =
                state.stream().skip(term + 1L).anyMatch(later -> later.stepsDone > program.indexOf(Step.WORK));
        if (successorHasWorked && copy.transaction == Transaction.HOLDS_ROWS) {
            outcomes.add(Outcome.BLOCKS_SUCCESSOR);
        }
        if (successorHasWorked && commits) {
            outcomes.add(Outcome.COMMITS_AFTER_SUCCESSORS_WORK);
        }
        if (commits && term == TERMS - 1) {
            outcomes.add(Outcome.LAST_TERM_COMMITS);
        }
        if (commits || copy.isSignalled) {
            reach(with(state, term, copy.in(Transaction.OVER)));
        }
    }

    private static Set<Integer> openTransactions(List<Copy> state) {
        return IntStream.range(0, state.size())
                .filter(term -> state.get(term).transaction.isOpen())
                .boxed()
                .collect(Collectors.toSet());
    }

    private static List<Copy> with(List<Copy> state, int term, Copy copy) {
        List<Copy> next = new ArrayList<>(state);
        next.set(term, copy);
        return next;
    }
}
