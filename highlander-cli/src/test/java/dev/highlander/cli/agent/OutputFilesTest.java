package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.NeedsUnix;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsUnix
class OutputFilesTest {
    @Test
    void a_reader_finds_the_output_of_the_unit_for_crontabs(@TempDir Path logs) {
        OutputFolder ofCron = new OutputFolder(logs.resolve("highlander-cron"), Namespace.DEFAULT);
        ofCron.write(ofCron.file(Key.of("backup")), new byte[1]);
        OutputFiles files = new OutputFiles(logs);

        assertThat(files.folderOf(Key.of("backup"), Namespace.DEFAULT, Map.of()))
                .isEqualTo(ofCron);
        assertThat(files.folderOf(Key.of("other"), Namespace.DEFAULT, Map.of()).directory())
                .isEqualTo(logs.resolve("highlander"));
    }
}
