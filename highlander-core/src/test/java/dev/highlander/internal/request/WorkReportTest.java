package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.request.WorkReport.Sign;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WorkReportTest {
    private static final Key RELAY = Key.of("mail relay");
    private static final Duration AGE = Duration.ofMillis(750);

    @Test
    void a_report_keeps_its_form_and_is_about_one_term_of_each_key() {
        String text = "claims-work 1 web+1 whole 1f3qefy 750";

        assertThat(WorkReport.write("1", "web 1", List.of(new Sign(RELAY, 7, AGE))))
                .isEqualTo(text);
        WorkReport read = WorkReport.in(List.of("claims-work 1 web+1 whole", text, "claims-work 1 web+1 whole broken"))
                .get(0);
        assertThat(read.ageOf(RELAY, 7)).contains(AGE);
        assertThat(read.ageOf(RELAY, 8)).isEmpty();
    }

    @Test
    void a_long_list_keeps_300_terms_and_says_that_it_is_cut() {
        String text = WorkReport.write(
                "1",
                "a",
                IntStream.range(0, 1000)
                        .mapToObj(i -> new Sign(Key.of("key-" + i), i, AGE))
                        .toList());

        assertThat(text).hasSizeLessThanOrEqualTo(Messages.MAX_LENGTH);
        WorkReport read = WorkReport.in(List.of(text)).get(0);
        assertThat(read.isWhole()).isFalse();
        assertThat(read.ages()).hasSizeGreaterThan(300);
    }
}
