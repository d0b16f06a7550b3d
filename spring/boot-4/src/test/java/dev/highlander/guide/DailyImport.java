package dev.highlander.guide;

import dev.highlander.spring.ClusterSingleton;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
public class DailyImport {
    private final JobRepository repository;
    private final JobOperator operator;
    private final Job job;

    DailyImport(JobRepository repository, JobOperator operator, Job job) {
        this.repository = repository;
        this.operator = operator;
        this.job = job;
    }

    /** Runs as soon as an instance gets the key, and then once a minute. */
    @Scheduled(fixedDelay = 60_000)
    @ClusterSingleton(value = "daily-import", anewEachTerm = "true")
    void run() throws Exception {
        LocalDate today = LocalDate.now(ZoneOffset.UTC); // the same on all instances
        JobParameters parameters =
                new JobParametersBuilder().addLocalDate("day", today).toJobParameters();
        // Only the holder of the key runs the job. So an execution that seems to run is left from an earlier term.
        for (JobExecution left : repository.findRunningJobExecutions(job.getName())) {
            parameters = operator.recover(left).getJobParameters(); // it may be of an earlier day
        }
        JobExecution last = repository.getLastJobExecution(job.getName(), parameters);
        if (last == null || last.getStatus() != BatchStatus.COMPLETED) {
            JobExecution ended = operator.start(job, parameters); // a restart begins after the last committed chunk
            if (ended.getStatus() != BatchStatus.COMPLETED) { // Batch returns a failure instead of throwing it
                throw new IllegalStateException("The import has ended as " + ended.getStatus() + ".");
            }
        }
    }
}
