package dev.highlander.guide;

import dev.highlander.spring.ClusterSingleton;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@Configuration
@EnableScheduling
class Jobs {
    @Scheduled(cron = "0 0 3 * * *")
    @ClusterSingleton("clean-up")
    public void cleanUp() {
        System.out.println("cleaning up");
    }
}
