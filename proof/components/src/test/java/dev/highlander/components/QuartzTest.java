package dev.highlander.components;

import dev.highlander.guide.Components;
import dev.highlander.supervisor.ChildSpec;
import java.io.IOException;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.Scheduler;
import org.quartz.SchedulerException;
import org.quartz.SimpleScheduleBuilder;
import org.quartz.TriggerBuilder;
import org.quartz.impl.StdSchedulerFactory;

/** Quartz survives the failures of its jobs. It dies here by a shutdown that does not wait for the job in progress. */
class QuartzTest extends ComponentContract {
    public static void main(String[] args) throws IOException {
        ComponentNode node = new ComponentNode(args);
        node.run(scheduler(ComponentNode.KEY, node));
    }

    static ChildSpec scheduler(String id, ComponentNode node) {
        return Components.quartz(id, () -> {
            Scheduler quartz = new StdSchedulerFactory().getScheduler();
            quartz.setJobFactory((trigger, scheduler) -> context -> node.handle("job", () -> die(quartz)));
            quartz.scheduleJob(
                    JobBuilder.newJob(Job.class).build(),
                    TriggerBuilder.newTrigger()
                            .withSchedule(SimpleScheduleBuilder.repeatSecondlyForever())
                            .build());
            return quartz;
        });
    }

    private static void die(Scheduler quartz) {
        try {
            quartz.shutdown(false);
        } catch (SchedulerException e) {
            throw new IllegalStateException(e);
        }
        ComponentNode.block(5);
    }
}
