package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.KubernetesServer;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.kubernetes.KubernetesLocks;
import dev.highlander.lock.Key;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class KubernetesTest {
    private final Ran ran = new Ran();
    private final ApplicationContextRunner application = Fakes.plain().withBean(Ran.class, () -> ran);

    @Test
    void the_jar_does_not_change_the_lock_service_of_an_application_in_a_pod(@TempDir Path directory) {
        assertThat(LockServices.of(Context.PLAIN).named("kubernetes")).isPresent();

        application
                .withPropertyValues("KUBERNETES_SERVICE_HOST=127.0.0.1", "spring.main.cloud-platform=kubernetes")
                .withBean(
                        DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:file:" + directory.resolve("app")))
                .withUserConfiguration(OtherDatabaseTest.Relay.class)
                .run(context -> assertThat(context.getBean(Locks.class)).isInstanceOf(JdbcLocks.class));
    }

    @Test
    void a_wrong_url_fails_the_start() {
        application
                .withPropertyValues("highlander.locks=kubernetes", "highlander.url=kubernetes:http://127.0.0.1:8001")
                .withUserConfiguration(OtherDatabaseTest.Relay.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("Add the parameter kubernetes-namespace"));
    }

    @Test
    @Tag("drills")
    void a_singleton_runs_on_leases() throws InterruptedException {
        Optional<String> missing = KubernetesServer.missing();
        assumeTrue(missing.isEmpty(), missing::orElseThrow);
        String url = KubernetesServer.shared().newTenant().url();

        application
                .withPropertyValues("highlander.url=" + url, "highlander.node=web-1")
                .withUserConfiguration(OtherDatabaseTest.Relay.class)
                .run(context -> {
                    try (Locks other = KubernetesLocks.connect(LockSettings.of(url))) {
                        await().atMost(Duration.ofSeconds(90))
                                .until(() -> other.holder(Key.of("relay"))
                                        .toCompletableFuture()
                                        .get()
                                        .toString()
                                        .contains("web-1"));
                    }
                    assertThat(ran.next()).isEqualTo("relay began");
                });
        assertThat(ran.next()).isEqualTo("relay ended");
    }
}
