package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.job.Schedule;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
public class TenantReports {
    private static final System.Logger LOG = System.getLogger("reports");

    private record Row(String tenant, String cron) {}

    private final Highlander highlander;
    private final JdbcTemplate database;
    private final Map<Row, Singleton> open = new HashMap<>();

    TenantReports(Highlander highlander, JdbcTemplate database) {
        this.highlander = highlander;
        this.database = database;
    }

    /** Has no key, because every instance has to know the jobs. */
    @Scheduled(fixedDelay = 60_000)
    public synchronized void follow() {
        List<Row> rows = database.query(
                "select tenant, cron from report_schedule", (row, n) -> new Row(row.getString(1), row.getString(2)));
        for (Row known : List.copyOf(open.keySet())) {
            if (!rows.contains(known)) {
                open.remove(known).close(); // lets a run finish
            }
        }
        for (Row row : rows) {
            try {
                open.computeIfAbsent(row, this::schedule);
            } catch (IllegalArgumentException e) {
                LOG.log(Level.ERROR, "The tenant " + row.tenant() + " gets no report.", e);
            }
        }
    }

    private Singleton schedule(Row row) {
        return highlander.schedule(
                "report-" + row.tenant(), Schedule.cron(row.cron()), run -> report(row.tenant(), run.tick()));
    }

    private void report(String tenant, Instant tick) {
        LOG.log(Level.INFO, "The report of " + tenant + " for " + tick);
    }
}
