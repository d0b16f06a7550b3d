package dev.highlander.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Links between the pages of the repository lead to files and headings that exist. */
class LinksTest {
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```");
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)#?([^)]*)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern PLACE = Pattern.compile("(?:\"([\\w ]+)\\\\?\" in )?(docs/[\\w/-]+\\.md)");

    @Test
    void no_link_is_broken() throws IOException {
        List<Path> pages = Checkout.files(".md");

        assertThat(pages).hasSizeGreaterThan(10);
        Findings.assertNone(pages.stream()
                .flatMap(page -> LINK.matcher(text(page))
                        .results()
                        .filter(link -> !leadsSomewhere(page, link.group(1), link.group(2)))
                        .map(link -> Checkout.ROOT.relativize(page) + ": " + link.group())));
    }

    @Test
    void each_page_and_section_that_the_code_names_exists() throws IOException {
        List<String> missing = new ArrayList<>();
        for (Path source : Checkout.files(".java")) {
            if (!source.toString().replace('\\', '/').contains("/src/main/")) {
                continue;
            }
            String joinedStrings = Files.readString(source).replaceAll("\"\\s*\\+ \"", "");
            for (MatchResult place : PLACE.matcher(joinedStrings).results().toList()) {
                String section = place.group(1) == null ? "" : anchor(place.group(1));
                if (!leadsSomewhere(Checkout.ROOT.resolve("README.md"), place.group(2), section)) {
                    missing.add(source.getFileName() + ": " + place.group());
                }
            }
        }

        Findings.assertNone(missing.stream());
    }

    /** Messages and Javadoc of the previous release name these places, and can't follow when one moves. */
    @Test
    void each_place_that_the_previous_release_names_still_has_its_topic() {
        List<Map.Entry<String, String>> topics = List.of(
                Map.entry("adr/0030-private-members-of-spring.md", "private"),
                Map.entry("coming-from.md", "# Locks outside of schedules\n"),
                Map.entry("data.md", "# Fence transactions\n"),
                Map.entry("getting-started.md", "java -jar"),
                Map.entry("recipes.md", "# Quartz in Spring Boot\n"),
                Map.entry("stop-in-time.md", "# When the JVM is halted\n"),
                Map.entry("spring/loops.md", "# Kotlin coroutines\n"),
                Map.entry("reference/flows.md", "# A poll at fixed times\n"),
                Map.entry("reference/flows.md", "@InboundChannelAdapter"),
                Map.entry("reference/listeners.md", "# Debezium\n"),
                Map.entry("reference/listeners.md", "# Other listeners\n"),
                Map.entry("reference/lock-services.md", "# Conditions\n"),
                Map.entry("reference/page.md", "API\n"),
                Map.entry("reference/postgres.md", "# Announced heartbeats\n"),
                Map.entry("reference/status.md", "`missing`"));

        Findings.assertNone(topics.stream()
                .filter(topic ->
                        !text(Checkout.ROOT.resolve("docs/" + topic.getKey())).contains(topic.getValue()))
                .map(topic -> "docs/" + topic.getKey() + " must keep "
                        + topic.getValue().strip()));
    }

    private static boolean leadsSomewhere(Path page, String file, String anchor) {
        Path target = file.isEmpty() ? page : page.resolveSibling(file);
        return Files.exists(target)
                && (anchor.isEmpty()
                        || HEADING.matcher(text(target))
                                .results()
                                .anyMatch(heading -> anchor(heading.group(1)).equals(anchor)));
    }

    /** As GitHub makes it. */
    private static String anchor(String heading) {
        return heading.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                .strip()
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                .replace(' ', '-');
    }

    private static String text(Path page) {
        try {
            return CODE.matcher(Files.readString(page)).replaceAll("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
