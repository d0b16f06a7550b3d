package dev.highlander.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Searches all states of a model of how a term on MySQL spares the sessions of its own node, as {@code proof/spec/fence.md} specifies it.
 * One session takes and loses its marks twice, while the term reads them one by one.
 */
class OwnSessionModelTest {
    enum Rule {
        READ_KEY_FIRST,
        TAKE_NODE_FIRST,
        DOUBT_WHILE_UNMARKING,
        DOUBT_AFTER_UNMARKING
    }

    private enum Step {
        TAKE_NODE,
        TAKE_KEY,
        BEGIN_UNMARK,
        RELEASE_KEY,
        RELEASE_NODE,
        END_UNMARK
    }

    private static final int LOANS = 2;

    @Test
    void a_term_ends_no_session_of_its_own_node() {
        assertThat(endsOwnSession(EnumSet.allOf(Rule.class))).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void each_rule_is_needed(Rule missing) {
        assertThat(endsOwnSession(EnumSet.complementOf(EnumSet.of(missing)))).isTrue();
    }

    /** The term's four steps each come after some number of the session's steps, so those numbers name every order. */
    private static boolean endsOwnSession(Set<Rule> rules) {
        List<Step> loan = new ArrayList<>(List.of(Step.values()));
        if (!rules.contains(Rule.TAKE_NODE_FIRST)) {
            Collections.swap(loan, 0, 1);
        }
        List<Step> steps =
                Collections.nCopies(LOANS, loan).stream().flatMap(List::stream).toList();
        for (int begin = 0; begin <= steps.size(); begin++) {
            for (int first = begin; first <= steps.size(); first++) {
                for (int second = first; second <= steps.size(); second++) {
                    for (int decision = second; decision <= steps.size(); decision++) {
                        if (isListed(rules, steps.subList(0, first), steps.subList(0, second))
                                && !isDoubted(rules, steps.subList(0, decision), begin)) {
                            return true;
                        }
                    }
                }
            }
        }
        return false;
    }

    private static boolean isListed(Set<Rule> rules, List<Step> beforeFirstRead, List<Step> beforeSecondRead) {
        boolean readsKeyFirst = rules.contains(Rule.READ_KEY_FIRST);
        return isBetween(readsKeyFirst ? beforeFirstRead : beforeSecondRead, Step.TAKE_KEY, Step.RELEASE_KEY)
                && !isBetween(readsKeyFirst ? beforeSecondRead : beforeFirstRead, Step.TAKE_NODE, Step.RELEASE_NODE);
    }

    private static boolean isDoubted(Set<Rule> rules, List<Step> done, int doneAtBegin) {
        return (rules.contains(Rule.DOUBT_WHILE_UNMARKING) && isBetween(done, Step.BEGIN_UNMARK, Step.END_UNMARK))
                || (rules.contains(Rule.DOUBT_AFTER_UNMARKING) && done.lastIndexOf(Step.END_UNMARK) >= doneAtBegin);
    }

    private static boolean isBetween(List<Step> done, Step opens, Step closes) {
        return done.lastIndexOf(opens) > done.lastIndexOf(closes);
    }
}
