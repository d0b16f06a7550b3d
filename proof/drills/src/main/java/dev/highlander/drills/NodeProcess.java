package dev.highlander.drills;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.highlander.embedded.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A node in a process of its own, which leads a process group of its own if the machine has {@code setsid}. */
public final class NodeProcess implements AutoCloseable {
    private final String name;
    private final Path log;
    private final Process process;

    private NodeProcess(String name, Path log, Process process) {
        this.name = name;
        this.log = log;
        this.process = process;
    }

    /** What the process writes to its standard streams is kept beside its log. */
    static NodeProcess start(Class<?> main, NodeArguments arguments) {
        int heap = arguments.keys() < 1000 ? 96 : Math.max(384, arguments.keys() / 64);
        return start(new Program.OfClass(main, arguments.mode(), heap, false), arguments);
    }

    static NodeProcess start(Program program, NodeArguments arguments) {
        return start(arguments.name(), arguments.log(), program.words(arguments));
    }

    public static NodeProcess start(String name, Path log, List<String> command) {
        Path output = outputOf(name, log);
        try {
            Process process = new ProcessBuilder(Programs.ownSession(command))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                    .start();
            return new NodeProcess(name, log, process);
        } catch (IOException e) {
            throw new UncheckedIOException("The node " + name + " could not be started: " + e.getMessage(), e);
        }
    }

    public String name() {
        return name;
    }

    long pid() {
        return process.pid();
    }

    public Path log() {
        return log;
    }

    private static Path outputOf(String name, Path log) {
        return log.resolveSibling(name + ".out");
    }

    /** The text of its standard streams, up to now. */
    String said() {
        try {
            return Files.readString(outputOf(name, log));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Throws if the process is still alive. */
    public int exitCode() {
        return process.exitValue();
    }

    /** Tells the node, which may not be listening. */
    public void order(String order) {
        try {
            process.getOutputStream().write((order + "\n").getBytes(US_ASCII));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException("Node " + name + " takes no orders.", e);
        }
    }

    /** Sends a signal to the process alone. */
    public void signal(String signal) {
        Signals.send(signal, process.pid());
    }

    /** Sends a signal to the process and all that it has started. Fails without {@code setsid}. */
    void signalGroup(String signal) {
        Signals.send(signal, -process.pid());
    }

    public boolean awaitEnd(Duration max) throws InterruptedException {
        return process.waitFor(max.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Kills it and all that it has started, frozen or not; safe to call from a shutdown hook. */
    @Override
    public void close() {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }
}
