package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderEndpoint;
import dev.highlander.spring.HighlanderProperties;
import dev.highlander.spring.LocksHealth;
import dev.highlander.spring.Ran;
import dev.highlander.spring.SingletonReport;
import dev.highlander.spring.internal.actuator.HighlanderInfo;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** {@code highlander.url} opens a lock service that only the application's class loader knows. */
@Tag("thorough")
class UnknownLockServiceTest {
    private static final String URL = "paper://anna:xyzzy@desk";

    @Test
    void an_unknown_lock_service_gets_the_common_settings_runs_singletons_and_is_reported_without_its_url(
            @TempDir Path jar) throws IOException {
        try (URLClassLoader loader = withProvider(jar)) {
            new ApplicationContextRunner()
                    .withClassLoader(loader)
                    .withUserConfiguration(Application.class)
                    .withPropertyValues(
                            "highlander.url=" + URL,
                            "highlander.namespace=billing",
                            "highlander.node=web-1",
                            "highlander.lease=20s",
                            "highlander.cluster.secret=meant for another lock service",
                            "spring.jmx.enabled=true",
                            "spring.jmx.unique-names=true",
                            "management.endpoints.jmx.exposure.include=highlander")
                    .run(context -> {
                        assertThat(context.getBean(Ran.class).next()).isEqualTo("relay began");
                        assertThat(context.getBean(Journal.class).lines)
                                .containsExactly(URL, "billing", "{}", "web-1", "PT20S");

                        LocksHealth.Report health =
                                context.getBean(LocksHealth.class).report();
                        HighlanderEndpoint.Overview overview =
                                context.getBean(HighlanderEndpoint.class).overview();
                        Info.Builder info = new Info.Builder();
                        context.getBean(HighlanderInfo.class).contribute(info);
                        assertThat(health.up()).isTrue();
                        assertThat(overview.singletons())
                                .extracting(SingletonReport::key)
                                .containsExactly("relay");
                        assertThat(info.build()).asString().contains("relay");
                        assertThat(context.getBean(MeterRegistry.class).getMeters())
                                .anyMatch(meter -> meter.getId().getName().startsWith("highlander."));
                        assertThat(List.of(health, overview, info.build(), context.getBean(HighlanderProperties.class)))
                                .asString()
                                .doesNotContain("xyzzy");
                    });
        }
    }

    private static URLClassLoader withProvider(Path jar) throws IOException {
        Path services = Files.createDirectories(jar.resolve("META-INF/services"));
        Files.writeString(services.resolve(LockServiceProvider.class.getName()), Paper.class.getName());
        return new URLClassLoader(new URL[] {jar.toUri().toURL()}, UnknownLockServiceTest.class.getClassLoader());
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(excludeName = {Fakes.MONGO_OF_BOOT_3, Fakes.MONGO_OF_BOOT_4})
    @Import({Journal.class, Ran.class, OtherDatabaseTest.Relay.class})
    static class Application {}

    /** A bean that the provider looks up, and into which it writes its settings. */
    static class Journal {
        final List<String> lines = new ArrayList<>();
    }

    /** Provides fake locks for URLs that begin with {@code paper:}. */
    public static final class Paper implements LockServiceProvider {
        @Override
        public String name() {
            return "paper";
        }

        @Override
        public String example() {
            return "paper://desk";
        }

        @Override
        public LockService configure(LockSettings settings, Context context) {
            List<String> lines = context.object(Journal.class).orElseThrow().lines;
            lines.addAll(List.of(
                    settings.url(),
                    settings.namespace().name(),
                    settings.values().toString()));
            return new LockService() {
                @Override
                public Locks open(Node node, Lease lease) {
                    lines.addAll(List.of(node.name(), lease.length().toString()));
                    return FakeLocks.withLease(Time.system(), lease).automatic();
                }

                @Override
                public Guarantee guarantee(Lease lease) {
                    return FakeLocks.withLease(Time.system(), lease).guarantee();
                }
            };
        }
    }
}
