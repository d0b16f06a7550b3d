package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.dist.Packaged.Ended;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * An upgrade may replace Java while a standby runs. By default, Java starts programs through a helper, and the helper of another
 * version refuses to work. Here the command removes the helper, and a script has to start after that.
 */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class JavaUpgradeIT {
    /** Links all files but those by which Java finds its own directory. */
    private static final String COPY_JDK =
            "cp -rs \"$1\" jdk; for file in bin/java lib/libjli.so lib/server/libjvm.so; do"
                    + " cp --remove-destination \"$1/$file\" jdk/$file; done";

    @Test
    void a_node_starts_programs_after_java_was_replaced() throws Exception {
        try (Packaged packaged = Packaged.plain()) {
            Ended copied = packaged.run(List.of("sh", "-ec", COPY_JDK, "sh", System.getProperty("java.home")), "");
            assertThat(copied.status()).as(copied.err()).isZero();
            packaged.with("JAVA_HOME", packaged.directory().resolve("jdk").toString());

            Ended ended = packaged.run(
                    "run",
                    "--key",
                    "k",
                    "--local",
                    "--directory",
                    packaged.directory().resolve("locks").toString(),
                    "--on-change",
                    "echo \"script: $HIGHLANDER_CHANGE\"",
                    "--",
                    "rm",
                    "jdk/lib/jspawnhelper");

            assertThat(ended.status()).as(ended.err()).isZero();
            assertThat(ended.err()).contains("script: ended");
        }
    }
}
