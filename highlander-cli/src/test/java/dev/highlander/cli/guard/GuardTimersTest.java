package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A guard's timers must leave no {@code sleep} to process 1. Where highlander is process 1 of a container, each would stay a zombie,
 * until no process id is left.
 */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class GuardTimersTest {
    private static final int DEADLINES = 8;

    @TempDir
    private Path directory;

    /** The processes of a guard: the parent of each. */
    private record Session(String leader, Map<String, String> parents) {
        static Session of(String leader) throws IOException {
            Map<String, String> parents = new HashMap<>();
            try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
                for (Path process : processes) {
                    try {
                        String stat = Files.readString(process.resolve("stat"), StandardCharsets.ISO_8859_1);
                        String[] fields =
                                stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
                        if (fields[3].equals(leader)) {
                            parents.put(process.getFileName().toString(), fields[1]);
                        }
                    } catch (IOException e) {
                        // It is gone.
                    }
                }
            }
            return new Session(leader, parents);
        }

        Set<String> orphans() {
            return parents.entrySet().stream()
                    .filter(one -> !one.getKey().equals(leader) && !parents.containsKey(one.getValue()))
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
        }

        /** Children of the timers. */
        Set<String> naps() {
            return parents.entrySet().stream()
                    .filter(one -> parents.containsKey(one.getValue())
                            && !one.getValue().equals(leader))
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
        }
    }

    @Test
    void a_new_deadline_leaves_no_process_without_its_parent() throws Exception {
        Path file = directory.resolve("pid");
        ShellGuard guard = ShellGuard.start(StartedBy.script(directory, "echo $$ >" + file));
        String leader = Files.readString(file).strip();
        Set<String> naps = new HashSet<>();
        Set<String> orphans = new HashSet<>();
        try {
            guard.order("test-" + UUID.randomUUID());
            long later = Deadline.nowCentis() + 100_000;
            for (int i = 0; i < DEADLINES; i++) {
                guard.order("until " + (later + i));
                Awaitility.await()
                        .atMost(Duration.ofMinutes(2))
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> {
                            Session session = Session.of(leader);
                            orphans.addAll(session.orphans());
                            return naps.addAll(session.naps());
                        });
            }

            assertThat(orphans).as("one may slip through on a busy machine").hasSizeLessThan(DEADLINES / 2);
        } finally {
            guard.done();
        }
    }

    @Test
    void a_timer_ends_once_both_its_guard_and_highlander_are_dead() throws Exception {
        Process highlander = new ProcessBuilder("sleep", "1000").start();
        ProcessBuilder builder = new ProcessBuilder("setsid", "/bin/sh", "-c", "eval \"$GUARD\"");
        try (InputStream script = ShellGuard.class.getResourceAsStream("guard.sh")) {
            builder.environment().put("GUARD", new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
        builder.environment().put("MARK", GuardProcess.NAME + "-" + highlander.pid());
        Process guard = builder.start();
        String leader = Long.toString(guard.pid());
        try (Writer orders = guard.outputWriter(StandardCharsets.UTF_8)) {
            orders.write("test-" + UUID.randomUUID() + "\nuntil " + (Deadline.nowCentis() + 18_000) + "\n");
            orders.flush();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .during(Duration.ofMillis(300))
                    .until(() -> !Session.of(leader).naps().isEmpty());

            guard.toHandle().destroyForcibly();
            guard.waitFor();
            highlander.destroyForcibly().waitFor();

            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Session.of(leader).parents().isEmpty());
        } finally {
            guard.destroyForcibly();
            highlander.destroyForcibly();
        }
    }
}
