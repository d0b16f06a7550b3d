package dev.highlander.war;

import dev.highlander.spring.ClusterSingleton;
import java.util.concurrent.CountDownLatch;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.support.SpringBootServletInitializer;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A WAR with a job and a loop. Each uses the database, and then tells the {@link Server} by a system property. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@Import(Shop.Work.class)
public class Shop extends SpringBootServletInitializer {
    @Override
    protected SpringApplicationBuilder configure(SpringApplicationBuilder builder) {
        return builder.sources(Shop.class);
    }

    record Work(JdbcTemplate database) {
        @Scheduled(fixedDelay = 1000)
        @ClusterSingleton("bills")
        void bill() {
            database.execute("select 1");
            System.setProperty(Server.JOB, "has run");
        }

        @ClusterSingleton("orders")
        void relay() throws InterruptedException {
            database.execute("select 1");
            System.setProperty(Server.LOOP, "has run");
            new CountDownLatch(1).await();
        }
    }
}
