package dev.highlander.jobs;

import dev.highlander.Term;
import dev.highlander.job.Run;
import dev.highlander.spring.ClusterSingleton;
import java.sql.Timestamp;
import java.time.Instant;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An application with five scheduled jobs, each of which tells of its runs in the table {@code ran}. */
@SpringBootApplication
@EnableScheduling
public class FiveJobs {
    private final JdbcTemplate database;

    FiveJobs(JdbcTemplate database) {
        this.database = database;
    }

    public static void main(String[] args) {
        SpringApplication.run(FiveJobs.class, args);
    }

    @Scheduled(cron = "*/2 * * * * *")
    @ClusterSingleton("cron")
    void cron(Run run) throws InterruptedException {
        work(run);
    }

    @Scheduled(cron = "*/5 * * * * *", zone = "Asia/Tokyo")
    @ClusterSingleton(value = "catch-up", catchUp = true)
    void catchUp(Run run) throws InterruptedException {
        work(run);
    }

    @Scheduled(fixedRate = 500)
    @ClusterSingleton("rate")
    void rate(Run run) throws InterruptedException {
        work(run);
    }

    @Scheduled(fixedDelayString = "PT0.3S", initialDelay = 100)
    @ClusterSingleton("delay")
    void delay(Run run) throws InterruptedException {
        work(run);
    }

    @Scheduled(initialDelay = 1000)
    @ClusterSingleton("once")
    void once(Run run) throws InterruptedException {
        work(run);
    }

    /** Takes a moment, in which it can be killed, frozen or interrupted. */
    private void work(Run run) throws InterruptedException {
        Term term = run.term();
        String job = term.key().toString();
        Timestamp began = timeOfCheck(term);
        database.update(
                "insert into ran (job, node, token, tick, began) values (?, ?, ?, ?, ?)",
                job,
                term.node(),
                term.token(),
                Timestamp.from(run.tick()),
                began);
        Thread.sleep(200);
        Timestamp ended = timeOfCheck(term);
        database.update(
                "update ran set ended = ? where id = (select max(id) from ran where job = ? and token = ?)",
                ended,
                job,
                term.token());
    }

    /** The statement after a check may come late: the process can be frozen right between them. */
    private static Timestamp timeOfCheck(Term term) {
        Timestamp now = Timestamp.from(Instant.now());
        term.ensureHeld();
        return now;
    }
}
