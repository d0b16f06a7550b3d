package dev.highlander.guide;

import dev.highlander.spring.ClusterSingleton;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.JobInstance;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.StepExecution;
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
        JobInstance latest = repository.getLastJobInstance(job.getName());
        JobExecution left = latest == null ? null : repository.getLastJobExecution(latest);
        if (left != null && failIfBroken(left)) {
            parameters = left.getJobParameters(); // it may be of an earlier day
        }
        JobExecution last = repository.getLastJobExecution(job.getName(), parameters);
        if (last == null || last.getStatus() != BatchStatus.COMPLETED) {
            JobExecution ended = operator.start(job, parameters); // a restart begins after the last committed chunk
            if (ended.getStatus() != BatchStatus.COMPLETED) { // Batch returns a failure instead of throwing it
                throw new IllegalStateException("The import has ended as " + ended.getStatus() + ".");
            }
        }
    }

    private boolean failIfBroken(JobExecution execution) {
        for (StepExecution step : execution.getStepExecutions()) {
            if (isBroken(step.getStatus())) {
                step.setStatus(BatchStatus.FAILED);
                step.setEndTime(LocalDateTime.now(ZoneId.systemDefault()));
                repository.update(step);
            }
        }
        if (!isBroken(execution.getStatus())) {
            return false;
        }
        execution.setStatus(BatchStatus.FAILED);
        execution.setEndTime(LocalDateTime.now(ZoneId.systemDefault()));
        repository.update(execution);
        return true;
    }

    /** Only this class runs the job, so an execution that seems to run is left from an earlier run. */
    private static boolean isBroken(BatchStatus status) {
        return status.isRunning() || status == BatchStatus.UNKNOWN;
    }
}
