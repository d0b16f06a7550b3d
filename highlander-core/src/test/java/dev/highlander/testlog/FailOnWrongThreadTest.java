package dev.highlander.testlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.lock.LocalLocks;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class FailOnWrongThreadTest {
    private final LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClass(Example.class))
            .configurationParameter("example", "true");

    /** The example gets the settings of the build, so this test also fails if the pom does not register the extension. */
    @RegisterExtension
    final BeforeEachCallback copySettings = context -> {
        for (String setting : List.of("enabled", "include")) {
            String name = "junit.jupiter.extensions.autodetection." + setting;
            context.getConfigurationParameter(name).ifPresent(value -> request.configurationParameter(name, value));
        }
    };

    @Test
    void a_call_on_the_wrong_thread_fails_its_test_although_the_error_is_caught() {
        SummaryGeneratingListener results = new SummaryGeneratingListener();

        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(request.build(), results);

        assertThat(results.getSummary().getTestsFailedCount()).isOne();
        assertThat(results.getSummary().getFailures().get(0).getException())
                .hasMessageContaining("stranger")
                .hasStackTraceContaining("SingletonRunner");
    }

    @EnabledIf("isRequested")
    static class Example {
        static boolean isRequested(ExtensionContext context) {
            return context.getConfigurationParameter("example").isPresent();
        }

        @Test
        void calls_a_runner_from_another_agenda(@TempDir Path directory) {
            try (LocalLocks locks = LocalLocks.open(directory);
                    Singleton singleton = Highlander.with(locks).run("relay", term -> new CountDownLatch(1).await());
                    Agenda stranger = Time.system().agenda("stranger")) {
                stranger.execute(() -> ((OpenSingleton) singleton).hints().defer(0));
                CompletableFuture.runAsync(() -> {}, stranger::execute).join();
            }
        }
    }
}
