package dev.highlander.twins;

import dev.highlander.spring.ClusterSingleton;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** The jobs of each twin. In the plain one, the JVM ignores {@link ClusterSingleton}, because that class is missing. */
class Jobs {
    static final long DELAY_MILLIS = 3000;

    private final Clerk clerk;

    Jobs(Clerk clerk) {
        this.clerk = clerk;
    }

    @Scheduled(fixedDelay = DELAY_MILLIS)
    @ClusterSingleton("commits")
    public void commits() {
        clerk.run(Work.COMMITS);
    }

    @Scheduled(fixedDelay = DELAY_MILLIS)
    @ClusterSingleton("transactional")
    @Transactional
    public void transactional() {
        clerk.billInTransaction(Work.TRANSACTIONAL, clerk.nextOrder(Work.TRANSACTIONAL));
    }

    @Scheduled(fixedDelay = DELAY_MILLIS)
    @ClusterSingleton("jpa")
    public void jpa() {
        clerk.run(Work.JPA);
    }

    @Scheduled(fixedDelay = DELAY_MILLIS)
    @ClusterSingleton("autocommit")
    public void autocommit() {
        clerk.run(Work.AUTOCOMMIT);
    }

    /** The delay is short, so that the twins reach their aim at almost the same time. */
    @Scheduled(fixedDelay = 200)
    @ClusterSingleton(value = "time-limit", timeLimit = "70s")
    public void timeLimit() {
        clerk.run(Work.TIME_LIMIT);
    }

    @Scheduled(fixedDelay = 200)
    @ClusterSingleton(value = "short-limit", timeLimit = "25s")
    public void shortLimit() {
        clerk.run(Work.SHORT_LIMIT);
    }

    @Scheduled(fixedDelay = DELAY_MILLIS)
    @ClusterSingleton("eager")
    public void eager() {
        clerk.run(Work.EAGER);
    }

    @Scheduled(fixedDelay = DELAY_MILLIS)
    @ClusterSingleton("retry")
    public void retry() {
        clerk.run(Work.RETRY);
    }

    @Scheduled(fixedDelay = DELAY_MILLIS)
    @ClusterSingleton("row-locks")
    public void rowLocks() {
        clerk.run(Work.ROW_LOCKS);
    }

    @Scheduled(fixedDelay = DELAY_MILLIS)
    @ClusterSingleton("report")
    public void report() {
        clerk.run(Work.REPORT);
    }

    @Scheduled(fixedDelay = DELAY_MILLIS)
    @ClusterSingleton("purge")
    public void purge() {
        clerk.run(Work.PURGE);
    }
}
