package dev.highlander.compatibility;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class PromisedArtifactsTest {
    @Test
    void builds_find_the_same_artifacts() throws Exception {
        String bom = Files.readString(Path.of("../../highlander-bom/pom.xml"));

        Promises.in("artifacts.txt")
                .areExactly(Pattern.compile("<artifactId>(highlander-.*)</artifactId>")
                        .matcher(bom)
                        .results()
                        .map(artifact -> artifact.group(1))
                        .toList());
    }
}
