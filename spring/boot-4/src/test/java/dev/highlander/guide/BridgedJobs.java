package dev.highlander.guide;

import dev.highlander.spring.ClusterSingleton;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
class BridgedJobs {
    @Scheduled(cron = "0 0 3 * * *")
    @SchedulerLock(name = "clean-up")
    @ClusterSingleton("clean-up")
    public void cleanUp() {
        System.out.println("cleaning up");
    }
}
