package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run that starts quickly loads nothing for lock services and options that it does not use. */
@Tag("thorough")
class LoadedClassesTest {
    private static final Pattern OF_OTHERS = Pattern.compile(
            "^(dev\\.highlander\\.(jdbc|micrometer)\\."
                    + "|dev\\.highlander\\.cli\\.(place\\.(Jdbc)|run\\.Metrics)|io\\.(micrometer|prometheus)\\.|org\\.(jgroups|snakeyaml)\\.|dev\\.highlander\\.cli\\.jobfile\\.)");

    @TempDir
    private Path directory;

    @Test
    void lock_files_need_no_classes_of_databases_clusters_and_metrics() throws Exception {
        Path log = directory.resolve("classes");
        String locks = directory.resolve("locks").toString();
        ProcessBuilder builder =
                Wrapper.builder("run", "--local", "--directory", locks, "--key", "job", "--", "sh", "-c", "exit 3");
        builder.command().add(builder.command().indexOf("-cp"), "-Xlog:class+load:file=" + log);
        try (Wrapper run = Wrapper.start(builder)) {
            assertThat(run.await()).as(run.toString()).isEqualTo(3);
        }

        List<String> loaded = Files.readAllLines(log).stream()
                .map(line -> line.replaceFirst("^\\S+ (\\S+) .*", "$1"))
                .toList();
        assertThat(loaded).contains("dev.highlander.internal.files.FileService");
        assertThat(loaded).filteredOn(OF_OTHERS.asPredicate()).allMatch(name -> name.endsWith("Provider"));
    }
}
