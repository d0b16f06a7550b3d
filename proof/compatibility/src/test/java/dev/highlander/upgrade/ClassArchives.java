package dev.highlander.upgrade;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Archives the classes of each version, which saves much of the processor time of each start. */
final class ClassArchives {
    private ClassArchives() {}

    /** Runs a command with each version on the Postgres at {@code url}, and returns versions that use the classes of that run. */
    static List<Version> create(List<Version> versions, Path directory, String url)
            throws IOException, InterruptedException {
        Story story = new Story();
        List<Running> runs = new ArrayList<>();
        try {
            for (Version version : versions) {
                List<String> words = List.of(
                        "run",
                        "--key",
                        version.name(),
                        "--allow-visible-password",
                        "--postgres",
                        url,
                        "--lease",
                        "5s",
                        "--",
                        "true");
                Version recording = version.with("-XX:ArchiveClassesAtExit=" + directory.resolve(version.name()));
                runs.add(new Running(version, version.name(), "", story, recording.command(words)));
            }
            List<Version> archived = new ArrayList<>();
            for (Running run : runs) {
                // A failed run may leave half an archive. Without one, the version only starts more slowly.
                String option = "-XX:SharedArchiveFile=" + directory.resolve(run.name());
                archived.add(run.awaitStatus() == 0 ? run.version().with(option) : run.version());
            }
            return archived;
        } finally {
            runs.forEach(Running::kill);
        }
    }
}
