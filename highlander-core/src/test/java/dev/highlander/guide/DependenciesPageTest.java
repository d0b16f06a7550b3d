package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What the poms pin is on the page that gives the reasons, so nothing is added or raised without a look at it. */
class DependenciesPageTest {
    private static final Pattern PINNED = Pattern.compile("<[\\w.-]*version>(\\d[^<]*)</");
    private static final Pattern SHOWN = Pattern.compile("(?<![\\w.])\\d+\\.\\d+(\\.\\w+)*(?![\\w.]*\\w)");

    private static Set<String> pinned() throws IOException {
        Set<String> versions = new TreeSet<>();
        for (Path pom : Checkout.files("pom.xml")) {
            Matcher version = PINNED.matcher(Files.readString(pom));
            while (version.find()) {
                versions.add(version.group(1));
            }
        }
        versions.removeIf(version -> version.endsWith("-SNAPSHOT"));
        return versions;
    }

    @Test
    void every_pinned_version_has_its_reason() throws IOException {
        Set<String> shown = new TreeSet<>();
        Matcher version = SHOWN.matcher(Files.readString(Checkout.ROOT.resolve("docs/dependencies.md")));
        while (version.find()) {
            shown.add(version.group());
        }

        assertThat(pinned()).isNotEmpty().isSubsetOf(shown);
    }
}
