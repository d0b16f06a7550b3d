package dev.highlander.cli.jobfile;

import dev.highlander.job.Schedule;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/** Writes the text of {@code agent --check} for a file without errors. */
public final class NextTicks {
    private static final int TICKS = 3;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm xxx", Locale.US);

    private NextTicks() {}

    /** Lists each job, and the next ticks of each schedule in its zone. Every line ends with a line feed. */
    public static String describe(JobFile file, Instant now) {
        StringBuilder text = new StringBuilder();
        for (JobDefinition job : file.entries()) {
            text.append(job.key())
                    .append(": ")
                    .append(job.timing()
                            .map(timing -> timing.schedule().toString())
                            .orElse("daemon"))
                    .append(job.user().map(user -> ", as " + user).orElse(""))
                    .append(job.sameMachine()
                            .map(name -> ", on the machine of " + name)
                            .orElse(""))
                    .append('\n');
            if (!job.isEnabled()) {
                text.append("  switched off\n");
            } else if (job.timing().isPresent()) {
                ticks(job.timing().get().schedule(), job.timing().get().zone(), now, text);
            } else if (!job.child().restartsAlways()) {
                text.append("  runs on each machine in turn, and again after each start of an agent\n");
            }
        }
        return text.toString();
    }

    private static void ticks(Schedule schedule, ZoneId zone, Instant now, StringBuilder text) {
        if (schedule.kind() == Schedule.Kind.RATE) {
            text.append("  at once if it has never run, and then at this interval\n");
            return;
        }
        DateTimeFormatter time = TIME.withZone(zone);
        Optional<Instant> tick = schedule.next(now);
        if (tick.isEmpty()) {
            text.append("  never, because the time zone skips this time when its clocks change\n");
        }
        for (int i = 0; i < TICKS && tick.isPresent(); i++) {
            text.append("  ").append(time.format(tick.get())).append('\n');
            tick = schedule.next(tick.get());
        }
    }
}
