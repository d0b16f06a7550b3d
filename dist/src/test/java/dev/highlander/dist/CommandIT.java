package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.dist.Packaged.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The packaged launcher and jar work together. The tests of highlander-cli cover the behaviour of each command. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "The launcher needs a Unix shell.")
class CommandIT {

    private Packaged packaged;

    @BeforeEach
    void unpack() throws Exception {
        packaged = Packaged.plain();
    }

    @AfterEach
    void remove() {
        packaged.close();
    }

    private List<String> words(String script) {
        List<String> words = new ArrayList<>(List.of(packaged.launcher().toString(), "run", "--key", "k", "--local"));
        words.addAll(
                List.of("--directory", packaged.directory().resolve("locks").toString()));

        words.addAll(List.of("--", "sh", "-c", script));
        return words;
    }

    private Ended shell(String script) throws Exception {
        return packaged.run(words(script), "typed");
    }

    @Test
    void input_output_and_status_are_the_commands() throws Exception {
        Ended ended = shell("cat; exit 3");

        assertThat(ended.status()).as(ended.err()).isEqualTo(3);
        assertThat(ended.out()).isEqualTo("typed");
    }

    @Test
    void what_forks_away_ends_with_the_command() throws Exception {
        assumeTrue(packaged.works("command -v setsid"), "There is no setsid on the PATH.");
        Path pid = packaged.directory().resolve("pid");
        Ended ended = shell("setsid sh -c 'echo $$ >" + quoted(pid) + "; exec sleep 1000' & until [ -s " + quoted(pid)
                + " ]; do sleep 0.01; done; exit 4");

        assertThat(ended.status()).as(ended.err()).isEqualTo(4);
        long forked = Long.parseLong(Files.readString(pid).strip());
        assertThat(lives(forked)).isFalse();
    }

    /** One that nobody has waited for yet does not. */
    private static boolean lives(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            return "ZX".indexOf(stat.charAt(stat.lastIndexOf(')') + 2)) < 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static String quoted(Path path) {
        return "\"" + path + "\"";
    }

    @Test
    @Tag("thorough")
    void the_path_of_the_script_may_go_away_meanwhile() throws Exception {
        Path script = packaged.directory().resolve("job");
        Files.writeString(script, "#!/bin/sh\nrm \"$0\"; echo gone\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        List<String> words = words("");
        words = new ArrayList<>(words.subList(0, words.indexOf("--") + 1));
        words.add(script.toString());

        assertThat(packaged.run(words, "").out()).isEqualTo("gone\n");
    }

    @Test
    @Tag("thorough")
    void a_mistake_is_one_line_on_standard_error_and_status_64() throws Exception {
        Ended ended = packaged.run("run", "--bogus");

        assertThat(ended.status()).isEqualTo(64);
        assertThat(ended.err()).contains("--bogus").hasLineCount(1);
        assertThat(ended.out()).isEmpty();
    }
}
