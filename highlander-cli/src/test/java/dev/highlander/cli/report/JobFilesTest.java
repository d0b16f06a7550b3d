package dev.highlander.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill;
import dev.highlander.cli.report.Listing.Kind;
import dev.highlander.cli.report.StatusSource.Row;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobFilesTest {
    private static Listing.Job daemon(String key, String hash, Kind kind, String why) {
        return new Listing.Job(Key.of(key), hash, Optional.empty(), kind, why, Optional.empty());
    }

    private static Listing.Job daemon(String key, String hash) {
        return daemon(key, hash, Kind.READY, "");
    }

    private static Listing many(String node, int jobs) {
        return new Listing(
                node,
                false,
                IntStream.range(0, jobs)
                        .mapToObj(i -> new Listing.Job(
                                Key.of("nightly report; " + i),
                                SharedRecord.nameOf("job " + i).substring(0, 8),
                                Optional.of(i % 60 + " 2 * * * Europe/Berlin"),
                                Kind.READY,
                                "",
                                Optional.of(Key.of("nightly")).filter(name -> i % 2 == 0)))
                        .toList());
    }

    @Test
    void a_thousand_jobs_fit_in_a_few_texts_and_a_lost_one_is_noticed() {
        Listing listing = many("a", 1000);
        List<String> texts = listing.answers().apply("call");

        assertThat(texts).hasSizeBetween(2, 5).allMatch(text -> text.length() <= Messages.MAX_LENGTH);
        assertThat(Listing.answersTo("call", texts)).isEqualTo(new Listing.Answers(List.of(listing), true));
        assertThat(Listing.answersTo("call", texts.subList(1, texts.size())))
                .isEqualTo(new Listing.Answers(List.of(), false));
        assertThat(Listing.answersTo("later", texts).listings()).isEmpty();
        assertThat(Listing.answersTo("call", List.of("agent-part call 7 0 1 AAAA"))
                        .isWhole())
                .isFalse();
    }

    @Test
    void two_agents_with_one_node_name_are_listed_together_and_a_repeated_job_counts_once() {
        List<String> texts = Stream.of(
                        new Listing("a", false, List.of(daemon("relay", "1"))),
                        new Listing("a", true, List.of(daemon("dump", "1"))),
                        new Listing("a", false, List.of(daemon("relay", "2"))))
                .flatMap(listing -> listing.answers().apply("call").stream())
                .toList();

        assertThat(Listing.answersTo("call", texts).listings())
                .containsExactly(new Listing("a", true, List.of(daemon("relay", "2"), daemon("dump", "1"))));
    }

    @Test
    void agents_of_all_versions_understand_each_other() {
        assertThat(Listing.callIn("agent-list 7")).contains("7");
        assertThat(Listing.answersTo(
                                "7",
                                List.of(
                                        "agent-part 7 8 0 1 eJxLTE_NK1EoT01SNXY0VChKTSstTk2xzkgsBrJzEisVDI0SkxQUXP1cXF0UgKLaaYmZOakpAO-mEcw"))
                        .listings())
                .containsExactly(
                        new Listing("web:1", true, List.of(daemon("relay", "12ab", Kind.ENDED, "has failed"))));
    }

    @Test
    void differences_name_the_machines_and_equal_findings_share_a_line() {
        List<Listing> listings = List.of(
                new Listing(
                        "a", false, List.of(daemon("same", "1"), daemon("x", "1"), daemon("y", "1"), daemon("z", "1"))),
                new Listing("b", false, List.of(daemon("same", "1"), daemon("z", "1"))),
                new Listing("c", true, List.of(daemon("same", "1"), daemon("z", "2"))));

        assertThat(JobFiles.of(listings, Set.of(), Optional.empty()).remarks())
                .containsExactly(
                        "c has refused its job file, and runs the jobs of the file before. Its log has the errors.",
                        "x, y: not in the file of b, c.",
                        "z: one version on a, b; another on c.");
        assertThat(JobFiles.of(listings, Set.of(), Optional.of(Key.of("z"))).jobs())
                .hasSize(1);
    }

    @Test
    void a_job_without_a_holder_has_a_row_that_says_why() {
        Listing.Job unfit = daemon("unfit", "1", Kind.UNFIT, "its user is missing");
        Listing.Job ended = daemon("ended", "1", Kind.ENDED, "has failed");
        Listing.Job failing = daemon("failing", "1", Kind.FAILING, "has failed");
        List<Listing> listings = List.of(
                new Listing(
                        "a",
                        false,
                        List.of(
                                unfit,
                                ended,
                                failing,
                                daemon("half", "1", Kind.UNFIT, "its user is missing"),
                                daemon("paused", "1"))),
                new Listing(
                        "b",
                        false,
                        List.of(unfit, ended, daemon("failing", "1"), daemon("half", "1"), daemon("paused", "1"))));
        Standstill pause = new Standstill(Standstill.Kind.KEY, "paused", "anna", Instant.EPOCH, true);

        assertThat(JobFiles.of(listings, Set.of(), Optional.empty()).rows(List.of(), List.of(pause), List.of(), false))
                .extracting(Row::state)
                .containsExactly("ended", "failing", "wanted", "paused", "unfit");
        assertThat(JobFiles.of(listings, Set.of(Key.of("failing")), Optional.empty())
                        .remarks())
                .noneMatch(line -> line.startsWith("failing"));
    }

    @Test
    void a_job_is_paused_with_its_shared_key() {
        Standstill pause = new Standstill(Standstill.Kind.KEY, "nightly", "anna", Instant.EPOCH, true);

        assertThat(JobFiles.of(List.of(many("a", 2)), Set.of(), Optional.empty())
                        .rows(List.of(), List.of(pause), List.of(), false))
                .extracting(Row::state)
                .containsExactly("paused", "wanted");
    }
}
