package dev.highlander.cli.guard;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** A guard for one term that runs in a shell. {@code guard.sh} implements the orders. */
final class ShellGuard implements Guard {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    private static final String SCRIPT = script();

    private final GuardProcess process;
    private final CompletableFuture<String> failed = new CompletableFuture<>();
    private final AtomicBoolean done = new AtomicBoolean();

    private ShellGuard(Map<String, String> environment) throws IOException {
        // The script goes in a variable. As an argument it would fill the screen of ps.
        this.process = GuardProcess.start(
                List.of("/bin/sh", "-c", "eval \"$GUARD\"", GuardProcess.NAME),
                environment,
                ShellGuard::prepare,
                line -> {
                    if (line.equals(EXPIRED)) {
                        failed.complete(line);
                    }
                });
        process.ended().thenRun(() -> {
            if (!done.get()) {
                failed.complete(KILLED);
            }
        });
    }

    private static String script() {
        try (InputStream text = ShellGuard.class.getResourceAsStream("guard.sh")) {
            if (text == null) {
                throw new IllegalStateException("guard.sh is not in the archive.");
            }
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IllegalStateException("guard.sh can't be read.", e);
        }
    }

    private static ProcessBuilder prepare(ProcessBuilder builder) {
        builder.environment()
                .put("MARK", GuardProcess.NAME + "-" + ProcessHandle.current().pid());
        builder.environment().put("GUARD", SCRIPT);
        return builder;
    }

    /**
     * Starts a guard that has tested its tools and guards nothing yet.
     *
     * @throws IOException if the guard can't work here
     */
    static ShellGuard start(Map<String, String> environment) throws IOException, InterruptedException {
        ShellGuard guard = new ShellGuard(environment);
        guard.process.awaitAble();
        LOG.log(Level.INFO, "Commands are guarded by process {0}, a shell.", guard.process);
        return guard;
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public CompletionStage<String> failed() {
        return failed;
    }

    @Override
    public void order(String lines) {
        process.order(lines);
    }

    @Override
    public void done() {
        if (!done.getAndSet(true)) {
            process.order("done");
        }
    }

    @Override
    public void awaitEnd() {
        process.awaitEnd();
    }

    @Override
    public void strike() throws InterruptedException {
        process.strike();
    }
}
