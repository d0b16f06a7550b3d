package dev.highlander.twins;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.highlander.spring.ClusterSingleton;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.transaction.PlatformTransactionManager;

/** The application of each twin. It reads commands from its standard input, and prints events. */
@EnableAutoConfiguration
@EnableScheduling
final class TwinApplication {
    static final String READY = "The twin is ready.";

    private TwinApplication() {}

    /** The arguments are the twin, the setup, the crew, and Spring's properties. */
    public static void main(String[] args) {
        Setup setup = Setup.valueOf(args[1]);
        Crew crew = Crew.valueOf(args[2]);
        var application = new SpringApplicationBuilder(TwinApplication.class, Aim.class, Clerk.class, Jobs.class)
                .initializers(context -> context.getBeanFactory().registerSingleton("setup", setup))
                .properties(
                        "spring.application.name=twins",
                        "spring.data.jpa.repositories.enabled=false",
                        "spring.aop.auto=false",
                        "spring.datasource.hikari.maximum-pool-size=24",
                        "spring.datasource.hikari.minimum-idle=1");
        if (crew != Crew.JOBS) {
            application.sources(Loops.class);
        }
        if (crew == Crew.ALL) {
            application.sources(Flows.class);
        }
        ApplicationContext context = application.run(args);
        if (Twin.valueOf(args[0]) == Twin.PLAIN && crew != Crew.JOBS) {
            var threads = new SimpleAsyncTaskExecutor();
            threads.setVirtualThreads(setup == Setup.VIRTUAL_THREADS);
            List.of("loop", "pausingLoop", "lockingLoop")
                    .forEach(name -> threads.execute(context.getBean(name, Runnable.class)));
        }
        System.out.println(READY);
        new BufferedReader(new InputStreamReader(System.in, US_ASCII))
                .lines()
                .map(Aim.Command::valueOf)
                .forEach(context.getBean(Aim.class)::obey);
        Runtime.getRuntime().halt(0);
    }

    /** Keeps Hibernate out of the works that use plain JDBC. */
    @Bean
    static JdbcTransactionManager transactionManager(DataSource database) {
        return new JdbcTransactionManager(database);
    }

    /** Boot's schedulers would run all plain jobs on one thread, even if that is virtual. */
    @Bean
    static ThreadPoolTaskScheduler taskScheduler(Setup setup) {
        var scheduler = new ThreadPoolTaskScheduler();
        scheduler.setPoolSize(Work.values().length);
        scheduler.setVirtualThreads(setup == Setup.VIRTUAL_THREADS);
        return scheduler;
    }

    static class Loops {
        @Bean
        @ClusterSingleton("loop")
        Runnable loop(Clerk clerk) {
            return () -> clerk.loop(Work.LOOP);
        }

        @Bean
        @ClusterSingleton("pausing-loop")
        Runnable pausingLoop(Clerk clerk) {
            return () -> clerk.loop(Work.PAUSING_LOOP);
        }

        @Bean
        @ClusterSingleton("locking-loop")
        Runnable lockingLoop(Clerk clerk) {
            return () -> clerk.loop(Work.LOCKING_LOOP);
        }
    }

    static class Flows {
        private final Clerk clerk;
        private final PlatformTransactionManager transactions;

        Flows(Clerk clerk, PlatformTransactionManager transactions) {
            this.clerk = clerk;
            this.transactions = transactions;
        }

        @Bean
        @ClusterSingleton("poller")
        IntegrationFlow poller() {
            return poll(Work.POLLER);
        }

        @Bean
        @ClusterSingleton("locking-poller")
        IntegrationFlow lockingPoller() {
            return poll(Work.LOCKING_POLLER);
        }

        @Bean
        @ClusterSingleton(value = "patient-poller", outageGrace = "140s")
        IntegrationFlow patientPoller() {
            return poll(Work.PATIENT_POLLER);
        }

        private IntegrationFlow poll(Work work) {
            return IntegrationFlow.fromSupplier(
                            () -> clerk.nextOrder(work),
                            adapter -> adapter.poller(
                                    Pollers.fixedDelay(Jobs.DELAY_MILLIS).transactional(transactions)))
                    .handle(order -> clerk.billInTransaction(work, (Long) order.getPayload()))
                    .get();
        }
    }
}
