package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.JobStatus;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.internal.SetupException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A method with the annotations of both ShedLock and Highlander runs only under both locks. */
@Tag("thorough")
class ShedLockBridgeTest {
    private static final List<String> METHODS = List.of("cron", "rate", "delay");

    private final PostgresServer server = PostgresServer.shared(18);
    private final LockProvider shedLock = shedLockIn(server.url(server.newDatabase()));
    private final Set<String> ran = ConcurrentHashMap.newKeySet();

    /** Creates ShedLock's table. */
    static LockProvider shedLockIn(String url) {
        JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(url));
        database.execute("""
                create table shedlock (name varchar(64) primary key, lock_until timestamp not null,
                    locked_at timestamp not null, locked_by varchar(255) not null)""");
        return new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(database)
                .usingDbTime()
                .build());
    }

    static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(2)).until(condition);
    }

    private ApplicationContextRunner application(Class<?> mode) {
        return Fakes.granted()
                .withBean(LockProvider.class, () -> shedLock)
                .withBean(Both.class, () -> new Both(ran))
                .withUserConfiguration(mode);
    }

    @Test
    void each_kind_of_schedule_and_of_parameter_runs_under_both_locks() {
        application(MethodProxy.class)
                .run(context -> until(() -> withRun(context, Outcome.SUCCEEDED).containsAll(METHODS)));

        assertThat(ran).containsAll(METHODS);
    }

    @Test
    void a_tick_that_an_old_instance_has_locked_does_not_run_and_is_recorded_as_skipped() {
        for (String name : METHODS) {
            assertThat(shedLock.lock(new LockConfiguration(Instant.now(), name, Duration.ofHours(1), Duration.ZERO)))
                    .isPresent();
        }

        application(MethodProxy.class)
                .run(context -> until(() -> withRun(context, Outcome.SKIPPED).containsAll(METHODS)));

        assertThat(ran).isEmpty();
    }

    static List<String> withRun(ApplicationContext context, Outcome... outcomes) {
        return context.getBean(Highlander.class).jobs().stream()
                .filter(job -> job.history().stream()
                        .anyMatch(run -> run.attempt() > 0 && List.of(outcomes).contains(run.outcome())))
                .map(JobStatus::name)
                .toList();
    }

    /** In this mode, ShedLock would not lock the method, and old instances would run it at the same time. */
    @Test
    void the_proxy_of_the_scheduler_is_refused() {
        application(SchedulerProxy.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContaining("PROXY_METHOD"));
    }

    @Configuration
    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "1h")
    static class MethodProxy {}

    @Configuration
    @EnableScheduling
    @SuppressWarnings("removal")
    @EnableSchedulerLock(defaultLockAtMostFor = "1h", interceptMode = EnableSchedulerLock.InterceptMode.PROXY_SCHEDULER)
    static class SchedulerProxy {}

    static class Both {
        private final Set<String> ran;

        Both(Set<String> ran) {
            this.ran = ran;
        }

        @Scheduled(cron = "* * * * * *")
        @SchedulerLock(name = "cron")
        @ClusterSingleton("cron")
        public void cron() {
            tell("cron", Term.current().orElseThrow());
        }

        @Scheduled(fixedRate = 500)
        @SchedulerLock(name = "rate")
        @ClusterSingleton("rate")
        public void rate(Term term) {
            tell("rate", term);
        }

        @Scheduled(fixedDelay = 500)
        @SchedulerLock(name = "delay")
        @ClusterSingleton("delay")
        public void delay(Run run) {
            tell("delay", run.term());
        }

        private void tell(String method, Term term) {
            LockAssert.assertLocked();
            term.ensureHeld();
            ran.add(method);
        }
    }
}
