package dev.highlander.databasework;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Term;
import dev.highlander.spring.ClusterSingleton;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Two jobs that differ only in the annotation. They have a fixed rate, because on virtual threads all fixed delays share one thread. */
@EnableAutoConfiguration
@EnableScheduling
class TwoJobs implements AutoCloseable {
    final Worker plain = new Worker();
    final Worker annotated = new Worker();

    static SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(TwoJobs.class)
                .properties(
                        "spring.main.banner-mode=off", "spring.task.scheduling.pool.size=4", "logging.level.root=warn");
    }

    /** Waits until both jobs are running. Close the result before the application. */
    static TwoJobs of(ApplicationContext application) throws Exception {
        TwoJobs jobs = application.getBean(TwoJobs.class);
        assertThat(jobs.plain.call(Term::current)).isEmpty();
        assertThat(jobs.annotated.call(Term::current)).isPresent();
        return jobs;
    }

    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.HOURS)
    void runPlain() {
        plain.serve();
    }

    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.HOURS)
    @ClusterSingleton("orders")
    void runAnnotated() {
        annotated.serve();
    }

    @Override
    public void close() {
        plain.close();
        annotated.close();
    }
}
