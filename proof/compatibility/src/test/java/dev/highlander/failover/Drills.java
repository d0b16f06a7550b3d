package dev.highlander.failover;

import static org.junit.jupiter.api.Assertions.assertAll;

import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.upgrade.Version;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** The helpers that the drills of this package share. */
final class Drills {
    static final Duration TIMEOUT = Duration.ofMinutes(4);

    private Drills() {}

    interface Work<T> {
        void on(T item) throws Exception;
    }

    /** Waits for all items, even if some fail. */
    static <T> void sideBySide(List<T> items, Work<T> work) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Executable> results = new ArrayList<>();
            for (T item : items) {
                Future<?> done = threads.submit(() -> {
                    try {
                        work.on(item);
                        return null;
                    } catch (Exception | AssertionError e) {
                        System.out.println(item + " has failed: " + e); // the others may need many more minutes
                        throw e;
                    }
                });
                results.add(done::get);
            }
            assertAll(results);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the values that a system property lists, or all if it is not set. */
    static <E extends Enum<E>> List<E> chosen(String property, E[] values) {
        return Stream.of(values)
                .filter(value -> Stream.of(
                                System.getProperty(property, value.name()).split(",", -1))
                        .anyMatch(value.name()::equalsIgnoreCase))
                .toList();
    }

    static Path logs(String name) throws IOException {
        Path all = Files.createDirectories(Path.of("target", "drills"));
        return Files.createTempDirectory(all, name.toLowerCase(Locale.ROOT) + "-")
                .toAbsolutePath();
    }

    static NodeProcess start(String name, Path logs, ProcessBuilder program) {
        return NodeProcess.start(name, logs.resolve(name), program.command());
    }

    static ProcessBuilder agent(Version version, Path file, String url, String namespace, String node, String... more) {
        List<String> words = new ArrayList<>(List.of("agent", file.toString(), "-v", "--allow-visible-password"));
        words.addAll(List.of("--locks", url, "--namespace", namespace, "--node", node, "--connect-timeout", "0"));
        words.addAll(List.of("--output-directory", file.resolveSibling(node).toString()));
        if (url.startsWith("jdbc:mariadb:")) {
            URI driver = URI.create(org.mariadb.jdbc.Driver.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toString());
            words.addAll(List.of("--drivers", Path.of(driver).getParent().toString()));
        }
        words.addAll(List.of(more));
        return version.command(words);
    }

    static void await(String what, Callable<Boolean> isSo) throws Exception {
        long deadline = MachineClock.nanos() + TIMEOUT.toNanos();
        while (!isSo.call()) {
            if (MachineClock.nanos() > deadline) {
                throw new AssertionError("The drill timed out while it waited for " + what + ".");
            }
            MachineClock.until(MachineClock.nanos() + MachineClock.millis(250));
        }
    }
}
