package dev.highlander.billing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.supervisor.ChildSpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.jdbc.inbound.JdbcPollingChannelAdapter;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;

/** The application of the billing drill. It reads commands from its standard input, and prints events. */
@EnableAutoConfiguration
@EnableScheduling
final class BillingNode {
    enum Command {
        SCHEDULE_WITH_SHEDLOCK,
        CLOSE_THE_DAY,
        STALL_PARTNER,
        RESUME_PARTNER
    }

    enum Event {
        READY,
        TOOK_OVER,
        IN_TRANSACTION,
        STOPPED
    }

    private BillingNode() {}

    /** The arguments are the contender, the node's name, the database's URL, the lease in seconds, and further properties. */
    public static void main(String[] args) throws IOException, InterruptedException {
        // The drill stalls the work for seconds, after which the pool would send its own check into the cut. A busy
        // pool does not.
        System.setProperty("com.zaxxer.hikari.aliveBypassWindowMs", "60000");
        Contender contender = Contender.valueOf(args[0]);
        Duration lease = Duration.ofSeconds(Long.parseLong(args[3]));
        SpringApplicationBuilder application = new SpringApplicationBuilder(BillingNode.class, Clerk.class)
                .properties(
                        "spring.datasource.url=" + args[2],
                        "spring.task.scheduling.pool.size=" + Clerk.WORKS.size(),
                        "highlander.node=" + args[1],
                        "highlander.lease=" + lease,
                        "highlander.outlast=" + lease)
                .properties(Arrays.copyOfRange(args, 4, args.length));
        switch (contender) {
            case DEFAULTS -> application.sources(Singletons.class);
            case UNFENCED -> application.sources(Singletons.class).properties("highlander.fence-transactions=false");
            case SHEDLOCK -> application.properties("highlander.enabled=false");
        }
        ApplicationContext context = application.run();
        Clerk.WORKS.forEach(work -> report(Event.READY, work));
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            switch (Command.valueOf(line)) {
                case SCHEDULE_WITH_SHEDLOCK -> Clerk.WORKS.forEach(work -> scheduleWithShedLock(context, work, lease));
                case CLOSE_THE_DAY ->
                    System.out.println(context.getBean(Highlander.class).request(Request.runNow(Clerk.NIGHTLY)));
                case STALL_PARTNER -> context.getBean(Clerk.class).stallPartner();
                case RESUME_PARTNER -> context.getBean(Clerk.class).resumePartner();
            }
        }
        Runtime.getRuntime().halt(0);
    }

    static void report(Event event, String work) {
        System.out.println(event + " " + work + " " + System.currentTimeMillis());
    }

    /** ShedLock has no loops, pollers or listeners, so each work is a job. */
    private static void scheduleWithShedLock(ApplicationContext context, String work, Duration lockAtMostFor) {
        var locking = new DefaultLockingTaskExecutor(
                new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                        .withJdbcTemplate(context.getBean(JdbcTemplate.class))
                        .usingDbTime()
                        .build()));
        Runnable task = () -> {
            report(Event.TOOK_OVER, work);
            context.getBean(Clerk.class).billNext(work);
        };
        Runnable locked = () ->
                locking.executeWithLock(task, new LockConfiguration(Instant.now(), work, lockAtMostFor, Duration.ZERO));
        var _ = context.getBean(TaskScheduler.class).scheduleWithFixedDelay(locked, Duration.ofSeconds(1));
    }

    static class Singletons {
        private final Clerk clerk;

        Singletons(Clerk clerk) {
            this.clerk = clerk;
        }

        @Bean
        ChildSpec loop() {
            return loopOf("loop");
        }

        @Bean
        ChildSpec autocommit() {
            return loopOf(Clerk.AUTOCOMMIT);
        }

        private ChildSpec loopOf(String work) {
            return ChildSpec.task(work, () -> {
                while (!Thread.interrupted()) {
                    clerk.billNext(work);
                }
            });
        }

        @JmsListener(destination = "${billing.queue}")
        @ClusterSingleton(value = "listener", outageGrace = "5s")
        public void listener(String reminder) {
            clerk.billNext("listener");
        }

        @Scheduled(fixedDelay = 1000)
        @ClusterSingleton("job")
        public void job() {
            clerk.billNext("job");
        }

        @Scheduled(initialDelay = 1, fixedRate = 1, timeUnit = TimeUnit.DAYS)
        @ClusterSingleton(Clerk.NIGHTLY)
        public void nightly() {
            clerk.closeTheDay();
        }

        @Bean
        @ClusterSingleton(value = "poller", outageGrace = "5s")
        IntegrationFlow poller(DataSource database, PlatformTransactionManager transactions) {
            var orders = new JdbcPollingChannelAdapter(database, Clerk.nextOrderSql("poller"));
            orders.setRowMapper((row, number) -> row.getLong(1));
            return IntegrationFlow.from(
                            orders,
                            adapter -> adapter.poller(Pollers.fixedDelay(100).transactional(transactions)))
                    .split()
                    .handle(order -> clerk.bill("poller", (Long) order.getPayload()))
                    .get();
        }

        @Bean
        static SingletonListener reports() {
            return change -> {
                if (change.to() == State.STARTING) {
                    report(Event.TOOK_OVER, change.key().toString());
                } else if (change.from().hasChild() && !change.to().hasChild()) {
                    report(Event.STOPPED, change.key().toString());
                }
            };
        }
    }
}
