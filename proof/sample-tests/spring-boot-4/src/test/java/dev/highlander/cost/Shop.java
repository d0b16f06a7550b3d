package dev.highlander.cost;

import dev.highlander.spring.ClusterSingleton;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** An application with a web server, Actuator, a database and one transactional job. It prints the cost of its start, and ends. */
@Configuration
@EnableAutoConfiguration
@EnableScheduling
@ComponentScan(Services.PACKAGE)
@Import(Shop.Jobs.class)
class Shop {
    static final String COST = "cost ";

    /** The time in which background threads can finish the work of the start. */
    static final Duration AFTERMATH = Duration.ofSeconds(2);

    public static void main(String[] args) throws InterruptedException {
        SpringApplication.run(Shop.class, args);
        printCost();
        Thread.sleep(AFTERMATH.toMillis());
        printCost();
        System.exit(0);
    }

    private static void printCost() {
        Duration used = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        long classes = ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount();
        System.out.println(COST + used.toNanos() + " " + classes);
    }

    /** The JVM ignores the annotation of a library that is absent. */
    static class Jobs {
        private final JdbcTemplate database;

        Jobs(JdbcTemplate database) {
            this.database = database;
        }

        @Scheduled(cron = "0 0 3 * * *")
        @ClusterSingleton("clean-up")
        @SchedulerLock(name = "clean-up")
        @Transactional
        public void cleanUp() {
            database.update("delete from sent");
        }
    }
}
