package dev.highlander.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.testkit.LocksContract.Ability;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contract's test of output on lock files, which store none. */
class ExpectedAbilitiesTest {
    @TempDir
    Path parent;

    @Test
    void a_missing_ability_fails_its_test_if_it_is_expected() {
        assertThatThrownBy(() -> testOutput(Set.of(Ability.OUTPUT)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("OUTPUT");
    }

    @Test
    void a_missing_ability_skips_its_test_if_only_others_are_expected() {
        assertThatThrownBy(() -> testOutput(Set.of(Ability.JOB_RECORDS)))
                .hasSameClassAs(catchThrowable(Assumptions::abort));
    }

    @SuppressWarnings("JUnitMethodInvoked")
    private void testOutput(Set<Ability> expected) throws Exception {
        LocksContract contract = new LocksContract() {
            @Override
            protected Locks open(String node, Namespace namespace) {
                return LocalLocks.builder().directory(parent.resolve("locks")).open();
            }

            @Override
            protected Set<Ability> expectedAbilities() {
                return expected;
            }
        };
        try {
            contract.output_is_stored_byte_for_byte_if_its_version_is_the_expected_one();
        } finally {
            contract.closeAll();
        }
    }
}
