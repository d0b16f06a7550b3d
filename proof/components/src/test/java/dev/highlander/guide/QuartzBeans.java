package dev.highlander.guide;

import dev.highlander.supervisor.ChildSpec;
import java.util.List;
import org.quartz.JobDetail;
import org.quartz.Scheduler;
import org.quartz.Trigger;
import org.quartz.impl.StdSchedulerFactory;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
public class QuartzBeans {
    @Bean
    ChildSpec quartz(List<JobDetail> jobs, List<Trigger> triggers, AutowireCapableBeanFactory beans) {
        return Components.quartz("quartz", () -> {
            Scheduler quartz = new StdSchedulerFactory().getScheduler();
            quartz.setJobFactory(
                    (tick, any) -> beans.createBean(tick.getJobDetail().getJobClass()));
            for (JobDetail job : jobs) {
                quartz.addJob(job, false);
            }
            for (Trigger trigger : triggers) { // with its old start, it would repeat the last tick
                quartz.scheduleJob(trigger.getTriggerBuilder().startNow().build());
            }
            return quartz;
        });
    }
}
