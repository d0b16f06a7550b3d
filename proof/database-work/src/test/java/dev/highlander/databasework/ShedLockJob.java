package dev.highlander.databasework;

import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;

/** A third job beside the {@link TwoJobs}, under ShedLock's annotation. */
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
class ShedLockJob {
    private final Worker worker = new Worker();

    @Bean
    static LockProvider lockProvider(JdbcTemplate database) {
        database.execute(
                "create table if not exists shedlock (name varchar(64) primary key,"
                        + " lock_until timestamp(3) not null, locked_at timestamp(3) not null, locked_by varchar(255) not null)");
        return new JdbcTemplateLockProvider(database);
    }

    /** ShedLock's proxy passes calls on, but has no fields. */
    Worker worker() {
        return worker;
    }

    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.HOURS)
    @SchedulerLock(name = "${highlander.namespace}")
    public void run() {
        worker.serve();
    }
}
