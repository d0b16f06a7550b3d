package dev.highlander.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.folder.FolderProvider;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;

/** The sample lock service, as its users have it. */
final class Sample {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Sample() {}

    /** The jar from which this JVM has loaded the lock service. */
    static Path jar() throws URISyntaxException {
        Path source = Path.of(FolderProvider.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        assertThat(source).isRegularFile().hasExtension("jar");
        return source;
    }

    static String url(Path folder) {
        return "folder://" + folder;
    }
}
