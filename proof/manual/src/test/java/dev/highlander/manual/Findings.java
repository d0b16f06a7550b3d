package dev.highlander.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;

/** Reports all mistakes at once, one on each line, so that one run is enough to correct them. */
final class Findings {
    private Findings() {}

    static void assertNone(Stream<String> findings) {
        List<String> all = findings.distinct().toList();
        assertThat(all).withFailMessage(() -> "\n" + String.join("\n", all)).isEmpty();
    }
}
