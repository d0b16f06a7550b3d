package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobTask;
import dev.highlander.job.Schedule;
import java.time.Duration;

public class Billing {
    static Singleton start(Highlander highlander, JobTask sendInvoices, JobTask fetchPrices) {
        JobSpec invoices = JobSpec.of("invoices", Schedule.cron("@monthly"), sendInvoices)
                .timeLimit(Duration.ofHours(2))
                .retries(2, Duration.ofMinutes(5))
                .catchUp(Duration.ofDays(1));
        JobSpec prices = JobSpec.of("prices", Schedule.fixedDelay(Duration.ofMinutes(1)), fetchPrices);
        return highlander.start(highlander.jobs("billing", invoices, prices)); // one key, so both run on one node
    }
}
