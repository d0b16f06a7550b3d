package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.job.Run;
import dev.highlander.job.Schedule;
import java.time.ZoneId;

public class NightlyReport {
    public static void main(String[] args) throws InterruptedException {
        try (Highlander highlander = Highlander.connect(System.getenv("DATABASE_URL"))) {
            Schedule nightly = Schedule.cron("30 2 * * *", ZoneId.of("Europe/Berlin"));
            highlander.schedule("report", nightly, NightlyReport::report).await();
        }
    }

    static void report(Run run) {
        System.out.println(
                "the report of " + run.tick() + ", token " + run.term().token());
    }
}
