package dev.highlander.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Two processes of one user may have different default directories, as behind {@code PrivateTmp}. The log must show that. */
class DefaultDirectoryTest {
    private static final String ROOT = "28 1 254:0 / / rw,relatime - ext4 /dev/vda rw";
    private static final String SHARED = "31 28 0:30 / /tmp rw,nosuid,nodev shared:13 - tmpfs tmpfs rw";
    private static final String PRIVATE =
            "512 480 0:30 /systemd-private-0b1c-relay.service-Ab3dEf/tmp /tmp rw shared:262 master:13 - tmpfs tmpfs rw";
    private static final Path TMP = Path.of("/tmp");

    @Test
    @EnabledOnOs(OS.LINUX)
    void the_directory_is_named_in_the_log(@TempDir Path parent) {
        List<String> lines = new ArrayList<>();
        String before = System.getProperty("java.io.tmpdir");
        Logger log = Logger.getLogger("dev.highlander.lock");
        log.setFilter(line -> lines.add(line.getLevel() + " " + line.getMessage()));
        System.setProperty("java.io.tmpdir", parent.toString());
        try {
            String directory = LockDirectory.byDefault().toString();

            assertThat(lines).hasSize(2);
            assertThat(lines.get(0)).startsWith("INFO ").contains(directory);
            assertThat(lines.get(1)).startsWith("WARNING ").contains("java.io.tmpdir is " + parent);
        } finally {
            System.setProperty("java.io.tmpdir", before);
            log.setFilter(null);
        }
    }

    @Test
    void a_private_directory_is_recognized_by_the_mounts_of_a_service() {
        assertThat(LockDirectory.whyApart(TMP, List.of(ROOT, PRIVATE)))
                .get()
                .asString()
                .contains("PrivateTmp");
        assertThat(LockDirectory.whyApart(TMP, List.of(ROOT, SHARED))).isEmpty();
        assertThat(LockDirectory.whyApart(TMP, List.of(ROOT))).isEmpty();
    }
}
