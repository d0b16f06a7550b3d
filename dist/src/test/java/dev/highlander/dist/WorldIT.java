package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.dist.Packaged.Ended;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command finds its process below highlander as it finds it alone, but for the differences that the guide lists. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class WorldIT {
    /** A script that changes what callers can change, and then becomes the program that it is given. */
    private static final String SETUP = "trap '' PIPE USR1; ulimit -Sn 512; umask 027;"
            + " exec nice -n 5 env LC_ALL=C TZ=IST JAVA_TOOL_OPTIONS=-Xmx7m 'spring.datasource.url=a b' \"$@\"";

    private static final String TELL = "env | sort | sed 's/^/variable /';"
            + " ulimit -S -a | sed 's/^/soft limit /'; ulimit -H -a | sed 's/^/hard limit /';"
            + " grep -E '^(SigBlk|SigIgn|Umask|NoNewPrivs|Cap[A-Z][a-z]+|Groups|Seccomp):' /proc/self/status;"
            + " echo core dumps $(cat /proc/self/coredump_filter); echo oom $(cat /proc/self/oom_score_adj);"
            + " echo nice $(nice); echo directory $(pwd); echo descriptors $(ls /proc/self/fd);"
            + " for i in 0 1; do if [ -t $i ]; then echo stream $i is a terminal; fi; done; stty -a 2>&1;"
            + " set -- $(sed 's/.*) //' /proc/$$/stat); [ $3 = $6 ] && echo in the foreground";

    /** The variables of a term, the mark of the guard, and two signals that the C library keeps for itself. */
    private static final String LISTED =
            "variable HIGHLANDER_(KEY|NODE|TOKEN|GUARD)=.*|variable _=.*|soft limit (file )?locks.*|Sig(Blk|Ign):.*";

    private static final long OF_THE_LIBRARY = 3L << 31;
    private static final long QUIT = 1L << 2;

    /** The echo of the end of the input, which {@code script} types into its terminal. */
    private static final String END_OF_INPUT = "^D\b\b";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_command_finds_the_same_world(boolean terminal) throws Exception {
        try (Packaged packaged = Packaged.warm()) {
            assumeTrue(!terminal || packaged.works("script -qec true /dev/null"), "There is no script of util-linux");
            int niceness =
                    Integer.parseInt(packaged.run(List.of("nice"), "").out().strip());
            List<String> words = new ArrayList<>(List.of("sh", "-c", SETUP, "sh"));
            List<String> tell = List.of("sh", "-c", TELL);
            List<String> below = new ArrayList<>(words);
            below.addAll(List.of(packaged.launcher().toString(), "run", "--local", "--key", "world", "--directory"));
            below.addAll(List.of(packaged.directory().resolve("locks").toString(), "--"));
            below.addAll(tell);
            words.addAll(tell);

            Ended alone = packaged.run(terminal ? inTerminal(words) : words, "");
            Ended with = packaged.run(terminal ? inTerminal(below) : below, "");

            assertThat(alone.out()).contains("variable TZ=IST", "nice " + Math.min(niceness + 5, 19));
            assertThat(alone.out().contains("stream 1 is a terminal")).isEqualTo(terminal);
            if (terminal) { // else that depends on who started this build
                assertThat(alone.out()).contains("in the foreground");
            }
            assertThat(unlisted(with)).as(with.err()).isEqualTo(unlisted(alone));
            assertThat(mask(with, "SigIgn:") & ~OF_THE_LIBRARY).isEqualTo(mask(alone, "SigIgn:") & ~OF_THE_LIBRARY);
            assertThat(mask(with, "SigBlk:") & ~QUIT).isEqualTo(mask(alone, "SigBlk:") & ~QUIT);
        }
    }

    /** Highlander's own messages go elsewhere. */
    private static List<String> inTerminal(List<String> words) {
        String line = words.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "", " 2>/dev/null"));
        return List.of("script", "-qec", line, "/dev/null");
    }

    private static Set<String> unlisted(Ended told) {
        return told.out()
                .replace(END_OF_INPUT, "")
                .lines()
                .filter(line -> !line.matches(LISTED))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static long mask(Ended told, String name) {
        return told.out()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line ->
                        Long.parseUnsignedLong(line.substring(name.length()).strip(), 16))
                .findFirst()
                .orElseThrow();
    }
}
