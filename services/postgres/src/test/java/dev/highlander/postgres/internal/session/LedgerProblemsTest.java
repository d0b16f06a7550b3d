package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.schema.LedgerTable;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a ledger can be refused for. */
class LedgerProblemsTest {
    private static final LedgerTable TABLE = new LedgerTable("ops", "highlander_ledger");

    static Stream<Problem> all() {
        return Stream.of(
                LedgerProblems.keptByOthers("ops.highlander_ledger"),
                LedgerProblems.othersKeepOne(5000),
                LedgerProblems.othersKeepNone(5000),
                LedgerProblems.missing(TABLE, true, "app"),
                LedgerProblems.missing(TABLE, false, "app"),
                LedgerProblems.nowhere("highlander_ledger", "app"),
                LedgerProblems.twice("highlander_ledger", List.of("ops", "public")),
                LedgerProblems.elsewhere(TABLE, "public"),
                LedgerProblems.noTable(TABLE),
                LedgerProblems.otherColumns(TABLE, List.of("it lacks the column reason text")),
                LedgerProblems.mayNot(TABLE, List.of("DELETE"), "app"),
                LedgerProblems.noHistory("highlander_ledger"),
                LedgerProblems.emptied(TABLE),
                LedgerProblems.aboveCeiling(TABLE, Lease.of(Duration.ofSeconds(30)), Lease.DEFAULT));
    }

    @ParameterizedTest
    @MethodSource("all")
    void each_says_what_is_wrong_and_what_to_do_in_sentences_and_is_a_refusal(Problem problem) {
        assertThat(problem.code()).matches("[A-Z_]+");
        assertThat(problem.what()).matches("(?s)[A-Z].*\\w.*[.]");
        assertThat(problem.remedy()).matches("(?s)[A-Z].*[.]");
        assertThat(Problems.isRefusal(problem)).isTrue();
    }
}
