package dev.highlander.components;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.guide.QuartzBeans;
import dev.highlander.lock.LocalLocks;
import dev.highlander.supervisor.ChildSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobDetail;
import org.quartz.JobExecutionContext;
import org.quartz.Trigger;
import org.quartz.TriggerBuilder;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

class QuartzBeansTest {
    record Starts(List<Instant> all) {}

    record Invoices(Starts starts) implements Job {
        @Override
        public void execute(JobExecutionContext run) {
            starts.all().add(run.getTrigger().getStartTime().toInstant());
        }
    }

    @Test
    void the_jobs_of_a_context_begin_anew_after_a_step_down(@TempDir Path directory) {
        Starts starts = new Starts(new CopyOnWriteArrayList<>());
        JobDetail job = JobBuilder.newJob(Invoices.class).storeDurably().build();
        Trigger once = TriggerBuilder.newTrigger()
                .forJob(job)
                .startAt(Date.from(Instant.EPOCH))
                .build();
        try (var context = new AnnotationConfigApplicationContext();
                var locks = LocalLocks.open(directory)) {
            context.registerBean(Starts.class, () -> starts);
            context.registerBean(JobDetail.class, () -> job);
            context.registerBean(Trigger.class, () -> once);
            context.register(QuartzBeans.class);
            context.refresh();
            try (Singleton singleton = Highlander.with(locks).start(context.getBean(ChildSpec.class))) {
                await().atMost(Duration.ofMinutes(2)).until(() -> starts.all().size() == 1);

                singleton.stepDown(Duration.ZERO);

                await().atMost(Duration.ofMinutes(2)).until(() -> starts.all().size() == 2);
                assertThat(starts.all()).doesNotContain(Instant.EPOCH);
            }
        }
    }
}
