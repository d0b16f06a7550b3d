package dev.highlander.internal.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.verdict.Listing.Kind;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ListingTest {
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
    void two_agents_with_one_node_name_are_listed_apart_and_a_repeated_answer_counts_once() {
        List<String> texts = Stream.of(
                        new Listing("a", false, List.of(daemon("relay", "1"))),
                        new Listing("a", true, List.of(daemon("relay", "1"))),
                        new Listing("a", false, List.of(daemon("relay", "2"))))
                .flatMap(listing -> listing.answers().apply("call").stream())
                .toList();

        assertThat(Listing.answersTo("call", texts).listings())
                .containsExactly(
                        new Listing("a", true, List.of(daemon("relay", "1"))),
                        new Listing("a", false, List.of(daemon("relay", "2"))));
    }

    @Test
    void agents_of_all_versions_understand_each_other() {
        assertThat(Listing.answersTo(
                                "7", List.of("agent-part 7 8 0 1 eJxLTE_NK1FIVEgsKMjJTE1RyMsvyUxOLdZNS8zMAQCVWwpu"))
                        .listings())
                .containsExactly(new Listing("a", false, List.of(), true));
        assertThat(Listing.callIn("agent-list 7")).contains("7");
        assertThat(Listing.answersTo(
                                "7",
                                List.of(
                                        "agent-part 7 8 0 1 eJxLTE_NK1EoT01SNXY0VChKTSstTk2xzkgsBrJzEisVDI0SkxQUXP1cXF0UgKLaaYmZOakpAO-mEcw"))
                        .listings())
                .containsExactly(
                        new Listing("web:1", true, List.of(daemon("relay", "12ab", Kind.ENDED, "has failed"))));
    }
}
