package dev.highlander.internal.job.schedule;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares random expressions with an independent implementation, in UTC. */
@Tag("slow")
class CronAgainstCronUtilsTest {
    private static final int EXPRESSIONS = Boolean.getBoolean("highlander.thorough") ? 3000 : 300;
    private static final List<String> MONTHS =
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
    private static final List<String> WEEKDAYS = List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");

    private final CronParser parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
    private final Random random = new Random(1);

    @Test
    void bothFindTheSameTicks() {
        for (int i = 0; i < EXPRESSIONS; i++) {
            String day = field(1, 31, List.of());
            String weekday = field(0, 7, WEEKDAYS);
            if ((day.startsWith("*/") && !weekday.equals("*")) || (weekday.startsWith("*/") && !day.equals("*"))) {
                weekday = "*"; // cron-utils lets either day field match here. CronTest has these cases
            }
            String time = field(0, 59, List.of()) + " " + field(0, 23, List.of());
            compare(String.join(" ", time, day, field(1, 12, MONTHS), weekday));
        }
    }

    private void compare(String expression) {
        // cron-utils changes the case by the default locale, in which "fri" may not become "FRI".
        ExecutionTime theirs = ExecutionTime.forCron(parser.parse(expression.toUpperCase(Locale.ROOT)));
        Instant time = Instant.parse("2024-01-01T00:00:00Z").plusSeconds(random.nextInt(4 * 365 * 86_400));
        Cron ours;
        try {
            ours = Cron.parse(expression);
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageContaining("never comes");
            assertThat(theirs.nextExecution(time.atZone(UTC))).as(expression).isEmpty();
            return;
        }
        for (int i = 0; i < 4; i++) {
            Optional<Instant> expected = theirs.nextExecution(time.atZone(UTC)).map(ZonedDateTime::toInstant);
            assertThat(ours.next(time, UTC)).as("%s after %s", expression, time).isEqualTo(expected);
            time = expected.orElseThrow().plusSeconds(i % 2 == 0 ? 0 : random.nextInt(40 * 86_400));
        }
    }

    private String field(int min, int max, List<String> names) {
        int form = random.nextInt(6);
        if (form < 3) {
            return form < 2 ? "*" : "*/" + (2 + random.nextInt(max - 1));
        }
        StringJoiner list = new StringJoiner(",");
        for (int items = 1 + random.nextInt(3); items > 0; items--) {
            int first = min + random.nextInt(max - min + 1);
            int last = first + random.nextInt(max - first + 1);
            // cron-utils refuses sun-fri, so Sunday is a number here
            boolean byName = first > 0 && last - min < names.size() && random.nextBoolean();
            String from = byName ? names.get(first - min) : Integer.toString(first);
            String range = from + "-" + (byName ? names.get(last - min) : Integer.toString(last));
            int kind = first == last ? 0 : random.nextInt(3);
            list.add(kind == 0 ? from : kind == 1 ? range : range + "/" + (1 + random.nextInt(max / 2)));
        }
        return list.toString();
    }
}
