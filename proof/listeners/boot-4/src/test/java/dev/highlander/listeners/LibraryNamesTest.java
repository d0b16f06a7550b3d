package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import dev.highlander.lock.Lease;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.spring.HighlanderIntegrationAutoConfiguration;
import dev.highlander.spring.HighlanderSchedulingAutoConfiguration;
import dev.highlander.spring.LeaderRoles;
import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.SetupException;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import jakarta.jms.ConnectionFactory;
import java.io.File;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.PollerSpec;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.integration.file.LaterSource;
import org.springframework.integration.file.dsl.Files;
import org.springframework.integration.mail.dsl.Mail;
import org.springframework.integration.scheduling.PollerMetadata;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Starts an application with each kind of listener, flow and schedule. It never gets a key, so it needs no broker. */
@Tag("thorough")
@Isolated("A hidden name is hidden from all tests in the JVM.")
class LibraryNamesTest {
    private static final Logger LOG = Logger.getLogger("dev.highlander.spring");
    private static final String HIDDEN = "Renamed";
    private static final String REFUSED = "Refused: ";

    private static MailServer mail;

    @BeforeAll
    static void startServer() {
        mail = new MailServer();
    }

    @AfterAll
    static void stopServer() {
        mail.close();
    }

    @Test
    void this_version_of_boot_has_all_names_that_it_needs() {
        assertThat(LibraryName.resolve("this test fails", LibraryName.values())).isTrue();
        assertThat(complaintsAtStart()).noneMatch(line -> line.startsWith(REFUSED) || line.contains("Use Spring Boot"));
    }

    @Test
    void a_missing_name_gives_a_refusal_or_a_warning_at_the_start() throws ReflectiveOperationException {
        Field names = LibraryName.class.getDeclaredField("names");
        names.setAccessible(true);
        List<LibraryName> unnoticed = new ArrayList<>();
        for (LibraryName row : LibraryName.values()) {
            List<?> real = (List<?>) names.get(row);
            names.set(row, List.of(HIDDEN + real.get(0)));
            try {
                if (isNeeded() && complaintsAtStart().stream().noneMatch(line -> line.contains(HIDDEN))) {
                    unnoticed.add(row);
                }
            } finally {
                names.set(row, real);
            }
        }

        assertThat(unnoticed).isEmpty();
    }

    @Test
    void an_unknown_source_of_files_gets_a_warning() {
        assertThat(complaintsAtStart())
                .filteredOn(line -> line.contains(LaterSource.class.getName()))
                .hasSize(1);
    }

    /** Boot 3 lacks some names anyway. */
    private static boolean isNeeded() {
        try {
            return !SpringBootVersion.getVersion().startsWith("3.")
                    || !LibraryName.resolve("it is hidden", LibraryName.values());
        } catch (SetupException e) {
            return true;
        }
    }

    private static List<String> complaintsAtStart() {
        List<String> lines = new CopyOnWriteArrayList<>();
        LOG.setFilter(line -> !lines.add(line.getMessage()));
        try (var context = new AnnotationConfigApplicationContext()) {
            context.registerBean(
                    FakeLocks.class, () -> FakeLocks.withLease(Time.system(), new Lease(Duration.ofMinutes(10))));
            context.register(
                    Everything.class,
                    Loop.class,
                    HighlanderAutoConfiguration.class,
                    HighlanderSchedulingAutoConfiguration.class,
                    HighlanderIntegrationAutoConfiguration.class);
            context.refresh();
        } catch (RuntimeException e) {
            if (!(NestedExceptionUtils.getMostSpecificCause(e) instanceof SetupException refusal)) {
                throw e;
            }
            lines.add(REFUSED + refusal.getMessage());
        } finally {
            LOG.setFilter(null);
        }
        return lines;
    }

    @ClusterSingleton("loop")
    static class Loop implements Runnable {
        @Override
        public void run() {}
    }

    @EnableIntegration
    @EnableScheduling
    static class Everything {
        @Bean(PollerMetadata.DEFAULT_POLLER)
        PollerSpec poller() {
            return Pollers.fixedDelay(1000);
        }

        @Scheduled(cron = "0 0 3 * * *")
        @ClusterSingleton("job")
        void job() {}

        @Bean
        @ClusterSingleton("folder")
        IntegrationFlow folder() {
            return IntegrationFlow.from(Files.inboundAdapter(new File("target")))
                    .nullChannel();
        }

        @Bean
        @ClusterSingleton("mailbox")
        IntegrationFlow mailbox() {
            return IntegrationFlow.from(Mail.imapInboundAdapter(mail.mailbox(List.of())))
                    .nullChannel();
        }

        @Bean
        @ClusterSingleton("later")
        IntegrationFlow later() {
            return IntegrationFlow.from(new LaterSource()).nullChannel();
        }

        @Bean
        ChildSpec leader(LeaderRoles roles) {
            return roles.role("idle");
        }

        @Bean
        IntegrationFlow idle() {
            MessageProducerSupport adapter =
                    Mail.imapIdleAdapter(mail.mailbox(List.of())).getObject();
            adapter.setRole("idle");
            adapter.setAutoStartup(false);
            return IntegrationFlow.from(adapter).nullChannel();
        }

        @Bean
        @ClusterSingleton("kafka")
        ConcurrentMessageListenerContainer<?, ?> kafka() {
            var container = new ConcurrentMessageListenerContainer<>(
                    new DefaultKafkaConsumerFactory<>(Map.of()), new ContainerProperties("orders"));
            container.setAutoStartup(false);
            return container;
        }

        @Bean
        @ClusterSingleton("jms")
        DefaultMessageListenerContainer jms() {
            var container = new DefaultMessageListenerContainer();
            container.setConnectionFactory(mock(ConnectionFactory.class));
            container.setDestinationName("orders");
            container.setAutoStartup(false);
            return container;
        }

        @Bean
        @ClusterSingleton("rabbit")
        SimpleMessageListenerContainer rabbit() {
            var container = new SimpleMessageListenerContainer(
                    mock(org.springframework.amqp.rabbit.connection.ConnectionFactory.class));
            container.setAutoStartup(false);
            return container;
        }
    }
}
