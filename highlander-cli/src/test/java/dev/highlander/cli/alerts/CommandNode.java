package dev.highlander.cli.alerts;

import dev.highlander.cli.Wrapper;
import dev.highlander.cli.agent.Agents;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.Scrape;
import dev.highlander.lock.LockSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A process of {@code highlander run} or {@code highlander agent}, with {@code --http}. */
final class CommandNode implements ScrapedNode {
    private final String name;
    private final int port = Ports.take();
    private final Wrapper run;

    CommandNode(LockSettings settings, boolean slowToEnd) throws IOException {
        name = settings.node().orElseThrow().name();
        List<String> args = new ArrayList<>(List.of("run", "--node", name, "--key", KEY));
        args.addAll(List.of("--http=" + port, "--connect-timeout=0", "--restart=always", "--backoff=10ms..50ms"));
        settings.lease().ifPresent(lease -> args.add("--lease=" + lease.length().toSeconds() + "s"));
        settings.values().forEach((setting, value) -> args.add("--" + setting + "=" + value));
        if (slowToEnd) {
            // Only the kernel can make a process outlast SIGKILL. A slow script keeps the node in the same state for 4
            // s.
            args.addAll(List.of("--grace=100ms", "--on-change", "[ $HIGHLANDER_CHANGE != ended ] || exec sleep 60"));
        }
        args.addAll(List.of("--", "sh", "-c", "read status; exit $status"));
        run = Wrapper.start(Map.of("HIGHLANDER_LOCKS", settings.url()), args.toArray(String[]::new));
    }

    /** An agent, with its keys in lock files. */
    CommandNode(LockSettings settings, Path jobs, Path output) throws IOException {
        name = "agent";
        run = Wrapper.startBy(
                Agents.WITH_HUP,
                "agent",
                "--locks=" + settings.url(),
                "--http=" + port,
                "--output-directory=" + output,
                jobs.toString());
    }

    void reload() throws IOException, InterruptedException {
        run.signal("HUP");
    }

    @Override
    public Scrape scrape() {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return Scrape.of(name, new String(page.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            if (!run.isAlive()) {
                throw new AssertionError(name + " has ended; " + run, e);
            }
            return Scrape.of(name, ""); // it is still starting
        }
    }

    @Override
    public void endChild(int status) throws IOException {
        run.type(status + "\n");
    }

    @Override
    public void stop() throws IOException, InterruptedException {
        run.signal("TERM");
    }

    @Override
    public void discard() {
        run.close();
    }
}
