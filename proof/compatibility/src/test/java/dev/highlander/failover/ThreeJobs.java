package dev.highlander.failover;

import dev.highlander.spring.ClusterSingleton;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A Spring application without settings. Each of its jobs blocks in a call to the {@link SlowServer}, and catches every exception. */
@EnableAutoConfiguration
@EnableScheduling
class ThreeJobs {
    private final int port;

    ThreeJobs(Environment settings) {
        port = settings.getRequiredProperty("slow.port", Integer.class);
    }

    public static void main(String[] arguments) throws IOException {
        SpringApplication.run(ThreeJobs.class, arguments);
        HourlyJobs.endWithTheTest();
    }

    @ClusterSingleton("second")
    @Scheduled(cron = "* * * * * *")
    void everySecond() {
        call();
    }

    @ClusterSingleton("minute")
    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.MINUTES)
    void everyMinute() {
        call();
    }

    @ClusterSingleton("day")
    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
    void everyDay() {
        call();
    }

    private void call() {
        try {
            HourlyJobs.call(port);
        } catch (Exception e) {
            System.out.println(e);
        }
    }
}
