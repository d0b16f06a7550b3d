package dev.highlander.demo;

import dev.highlander.Highlander;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A process with the component {@code orders}, which notes when it starts and works until the process dies. */
record ComponentNode(Process process, Path starts) implements AutoCloseable {
    static final Duration LEASE = Duration.ofSeconds(8);
    static final Duration OUTLAST = Duration.ofSeconds(16);

    static ComponentNode start(String url, String name, Path folder) throws IOException {
        Path starts = folder.resolve(name);
        String classPath = "target/test-classes:" + Browser.LAUNCHER.get(Browser.LAUNCHER.size() - 1);
        return new ComponentNode(
                new ProcessBuilder(
                                Browser.LAUNCHER.get(0),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                classPath,
                                ComponentNode.class.getName(),
                                url,
                                name)
                        .redirectOutput(starts.toFile())
                        .redirectError(folder.resolve(name + ".log").toFile())
                        .start(),
                starts);
    }

    public static void main(String[] args) throws IOException {
        Highlander.connect(LockSettings.of(args[0])
                        .node(Node.named(args[1]))
                        .lease(Lease.of(LEASE))
                        .set("ledger", "true"))
                .outlast(OUTLAST)
                .start(ChildSpec.component("orders", () -> System.out.println("began " + Instant.now()), () -> {}));
        System.in.readAllBytes(); // returns when the test has died
        System.exit(0);
    }

    List<Instant> beginnings() throws IOException {
        return Files.readAllLines(starts).stream()
                .filter(line -> line.startsWith("began "))
                .map(line -> Instant.parse(line.substring("began ".length())))
                .toList();
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
