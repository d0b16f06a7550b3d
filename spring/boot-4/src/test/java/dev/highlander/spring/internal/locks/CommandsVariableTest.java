package dev.highlander.spring.internal.locks;

import static dev.highlander.spring.Refusals.analysis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.Fakes;
import org.junit.jupiter.api.Test;
import org.springframework.boot.diagnostics.FailureAnalysis;

/**
 * An application may share its environment with the {@code highlander} command, for which {@code HIGHLANDER_POSTGRES} is a URL. Boot's
 * own error would only say that there is no converter.
 */
class CommandsVariableTest {
    @Test
    void a_variable_of_the_command_is_named_and_its_value_is_not() {
        Fakes.plain()
                .withPropertyValues("highlander.postgres=postgres://u:xyzzy@h/d")
                .run(context -> {
                    assertThat(context).hasFailed();
                    FailureAnalysis told = analysis(context.getStartupFailure());
                    assertThat(told.getDescription())
                            .contains("HIGHLANDER_POSTGRES")
                            .doesNotContain("xyzzy");
                    assertThat(told.getAction())
                            .contains("highlander.postgres.url")
                            .doesNotContain("xyzzy");
                });
    }

    @Test
    void a_url_in_the_kind_of_locks_is_sent_to_its_own_property_and_is_not_shown() {
        Fakes.plain()
                .withPropertyValues("highlander.locks=postgres://u:xyzzy@h/d")
                .run(context -> {
                    FailureAnalysis told = analysis(context.getStartupFailure());
                    assertThat(told.getDescription())
                            .contains("HIGHLANDER_LOCKS")
                            .doesNotContain("xyzzy");
                    assertThat(told.getAction()).contains("highlander.url").doesNotContain("xyzzy");
                });
    }

    @Test
    void a_misspelled_kind_of_locks_is_left_to_boot_which_lists_the_kinds() {
        Fakes.plain()
                .withPropertyValues("highlander.locks=postgress")
                .run(context -> assertThat(analysis(context.getStartupFailure()).getAction())
                        .contains("POSTGRES", "LOCAL"));
    }
}
