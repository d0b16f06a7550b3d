package dev.highlander.sample;

import dev.highlander.Term;
import dev.highlander.spring.ClusterSingleton;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** What is done at certain times, by one instance. */
// guide
@Component
class Jobs {
    private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

    private final JdbcTemplate database;

    Jobs(JdbcTemplate database) {
        this.database = database;
    }

    @Scheduled(cron = "0 0 3 * * *", zone = "Europe/Berlin")
    @ClusterSingleton("clean-up")
    void cleanUp() {
        database.update("delete from sent where id < (select max(id) from sent) - 100000");
    }

    @Scheduled(fixedDelay = 60_000)
    @ClusterSingleton("report")
    void report(Term term) {
        Long mails = database.queryForObject("select count(*) from sent", Long.class);
        term.ensureHeld(); // right before what must not be done twice
        LOG.info("{} mails were sent.", mails);
    }
}
// end
