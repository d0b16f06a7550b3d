package dev.highlander.twins;

import dev.highlander.Highlander;
import dev.highlander.job.Schedule;
import dev.highlander.spring.ClusterSingleton;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Has each method twice, plain and as a singleton. Each logs what it sees, as in {@code single role: clerk}. */
@EnableAutoConfiguration
@EnableScheduling
@Import({Twins.Report.class, Twins.Export.class, Twins.Reminder.class})
public class Twins {
    private static final Logger LOG = LoggerFactory.getLogger(Twins.class);

    public static void main(String[] arguments) {
        ApplicationContext context = SpringApplication.run(Twins.class, arguments);
        ObservationRegistry registry = context.getBean(ObservationRegistry.class);
        context.getBean(Highlander.class)
                .schedule(
                        "recipe",
                        Schedule.oncePerTerm(),
                        run -> Observation.createNotStarted(run.job(), registry).observe(() -> send(registry)));
    }

    /** A job of plain Java, with the recipes for the agent and for Micrometer. */
    static void send(ObservationRegistry registry) {
        logObservation("recipe", registry);
    }

    private static void logObservation(String who, ObservationRegistry registry) {
        Observation current = registry.getCurrentObservation();
        LOG.info(
                "{} observation: {}",
                who,
                current == null ? null : current.getContext().getName());
    }

    @Bean
    ThreadPoolTaskSchedulerCustomizer customizer() {
        return scheduler -> {
            scheduler.setPoolSize(3);
            scheduler.setErrorHandler(error -> LOG.info(
                    "{} handler: {}", error.getMessage(), error.getClass().getName()));
            scheduler.setTaskDecorator(task -> () -> {
                MDC.put("tenant", "acme");
                try {
                    task.run();
                } finally {
                    MDC.remove("tenant");
                }
            });
        };
    }

    @Transactional(isolation = Isolation.SERIALIZABLE)
    static class Report {
        private final JdbcTemplate database;
        private final ObservationRegistry observations;

        Report(JdbcTemplate database, ObservationRegistry observations) {
            this.database = database;
            this.observations = observations;
        }

        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        public void plain() throws IOException {
            look("plain");
        }

        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        @ClusterSingleton("report")
        public void single() throws IOException {
            look("single");
        }

        private void look(String twin) throws IOException {
            logObservation(twin, observations);
            LOG.info("{} mdc: {}", twin, MDC.get("tenant"));
            LOG.info("{} transaction: {}", twin, database.queryForObject("show transaction_isolation", String.class));
            LOG.info("{} schema: {}", twin, database.queryForObject("select current_schema", String.class));
            LOG.info("{} role: {}", twin, database.queryForObject("select current_role", String.class));
            throw new IOException(twin);
        }
    }

    /** Its calls wait for rows that the test has locked. */
    @RestController
    record Export(JdbcTemplate database) {
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void plain() {
            export("plain");
        }

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        @ClusterSingleton("export")
        void single() {
            export("single");
        }

        @GetMapping("/export")
        String request() {
            export("request");
            return "exported";
        }

        private void export(String who) {
            LOG.info("{} export: begun", who);
            database.update("delete from gate where who = ?", who);
            LOG.info("{} shutdown: {}", who, database.queryForObject("select 'pool open'", String.class));
        }
    }

    /** This scope is {@code @RefreshScope}, whose library is only there at run time. */
    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Reminder {
        /** Spring schedules a plain method again only when it has made the bean anew. */
        @EventListener(condition = "event.class.simpleName == 'RefreshScopeRefreshedEvent'")
        public void refreshed(ApplicationEvent event) {}

        @Scheduled(cron = "${reminder.cron:-}")
        public void plain() {
            LOG.info("plain refresh: on");
        }

        @Scheduled(cron = "${reminder.cron:-}")
        @ClusterSingleton("reminder")
        public void single() {
            LOG.info("single refresh: on");
        }
    }
}
