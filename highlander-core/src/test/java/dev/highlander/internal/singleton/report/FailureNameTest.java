package dev.highlander.internal.singleton.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class FailureNameTest {
    @Test
    void the_failure_of_a_future_is_named_by_its_cause_without_the_message() {
        Throwable failure = new ExecutionException(new CompletionException(new IOException("secret")));

        assertThat(FailureName.endingSentence(failure)).isEqualTo("java.io.IOException.");
    }

    @Test
    void a_wrapper_without_a_cause_is_named_itself() {
        assertThat(FailureName.endingSentence(new ExecutionException("secret", null)))
                .endsWith("ExecutionException.");
    }
}
