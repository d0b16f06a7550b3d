package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Objects;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.core.io.support.SpringFactoriesLoader.FailureHandler;

/** Checks what Boot prints when an application fails to start. */
public final class Refusals {
    /** A password for tests, which no failure may show. */
    public static final String SECRET = "xyzzy";

    private Refusals() {}

    public static void assertRefused(ApplicationContextRunner application, String what, String remedy) {
        application.run(context -> {
            assertThat(context).hasFailed();
            StringWriter trace = new StringWriter();
            context.getStartupFailure().printStackTrace(new PrintWriter(trace));
            FailureAnalysis analysis = analysis(context.getStartupFailure());

            assertThat(analysis.getDescription()).contains(what);
            assertThat(analysis.getAction()).contains(remedy);
            assertThat(trace.toString()).doesNotContain(SECRET);
        });
    }

    /** Asks all registered analyzers and takes the first answer, as Boot does. */
    public static FailureAnalysis analysis(Throwable failure) {
        return SpringFactoriesLoader.forDefaultResourceLocation(Refusals.class.getClassLoader())
                .load(FailureAnalyzer.class, FailureHandler.handleMessage((message, cause) -> {}))
                .stream()
                .map(analyzer -> analyzer.analyze(failure))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new AssertionError("No analyzer explains this failure.", failure));
    }
}
