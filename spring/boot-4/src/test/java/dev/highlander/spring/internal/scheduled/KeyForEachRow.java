package dev.highlander.spring.internal.scheduled;

import dev.highlander.Highlander;
import dev.highlander.Receipt.Outcome;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.job.Schedule;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;

/** Schedules one key for each row, as applications do that follow the manual of 0.15. */
class KeyForEachRow {
    private static final System.Logger LOG = System.getLogger("reports");

    private record Row(String tenant, String cron) {}

    private final Highlander highlander;
    private final JdbcTemplate database;
    private final Map<Row, Singleton> open = new HashMap<>();
    private final Set<String> removed = new HashSet<>();

    KeyForEachRow(Highlander highlander, JdbcTemplate database) {
        this.highlander = highlander;
        this.database = database;
    }

    /** Has no key, because every instance has to know the jobs. */
    @Scheduled(fixedDelay = 60_000)
    public synchronized void follow() throws InterruptedException {
        List<Row> rows = database.query(
                "select tenant, cron from report_schedule", (row, n) -> new Row(row.getString(1), row.getString(2)));
        for (Row known : List.copyOf(open.keySet())) {
            if (!rows.contains(known)) {
                open.remove(known).close(); // lets a run finish
                removed.add(known.tenant());
            }
        }
        for (Row row : rows) {
            removed.remove(row.tenant()); // a job with a new schedule keeps its history
            try {
                open.computeIfAbsent(row, this::schedule);
            } catch (IllegalArgumentException e) {
                LOG.log(Level.ERROR, "The tenant " + row.tenant() + " gets no report.", e);
            }
        }
        for (String tenant : List.copyOf(removed)) {
            // This is refused while another instance still has the job, so the next round asks again.
            if (highlander.request(Request.forget("report-" + tenant)).outcome() != Outcome.NOT_DONE) {
                removed.remove(tenant);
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
