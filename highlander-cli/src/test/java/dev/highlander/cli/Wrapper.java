package dev.highlander.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** A {@code highlander} in a JVM of its own, as a black box: what it prints, and how it ends. */
public final class Wrapper implements AutoCloseable {
    private static final String MAIN = "dev.highlander.cli.Main";
    /** A small and silent JVM, like the launcher's. It skips the verification of classes, which the tests of dist keep. */
    static final List<String> JAVA = List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xlog:disable",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:CompileThresholdScaling=2",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-Xmx64m",
            "-XX:-UsePerfData");

    private static final long TIMEOUT_SECONDS = 300;

    private final Process process;
    private final Lines out;
    private final Lines err;

    private Wrapper(ProcessBuilder builder) throws IOException {
        process = builder.start();
        out = new Lines("stdout", process.getInputStream());
        err = new Lines("stderr", process.getErrorStream());
    }

    public static Wrapper start(String... args) throws IOException {
        return start(Map.of(), args);
    }

    public static Wrapper start(Map<String, String> environment, String... args) throws IOException {
        ProcessBuilder builder = builder(args);
        builder.environment().putAll(environment);
        return new Wrapper(builder);
    }

    /** Whatever is started by {@code builder}. */
    public static Wrapper start(ProcessBuilder builder) throws IOException {
        return new Wrapper(builder);
    }

    /** Starts {@code program}, with the command line of highlander as its further arguments. */
    public static Wrapper startBy(List<String> program, String... args) throws IOException {
        ProcessBuilder builder = builder(args);
        builder.command().addAll(0, program);
        return new Wrapper(builder);
    }

    /** Not yet started. */
    public static ProcessBuilder builder(String... args) {
        List<String> command = new ArrayList<>(JAVA);
        command.addAll(ClassArchive.options());
        command.add(MAIN);
        command.addAll(List.of(args));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().remove("DATABASE_URL");
        return builder;
    }

    public String awaitOut(String part) throws InterruptedException {
        return awaitLine(out, part, 1);
    }

    public void awaitOutCount(String part, int count) throws InterruptedException {
        awaitLine(out, part, count);
    }

    public String awaitErr(String part) throws InterruptedException {
        return awaitLine(err, part, 1);
    }

    private String awaitLine(Lines lines, String part, int count) throws InterruptedException {
        String line = lines.await(part, count).orElse(null);
        if (line == null) {
            throw new AssertionError("\"" + part + "\" is not in " + lines.name + " " + count + " times; " + this);
        }
        return line;
    }

    public List<String> out() {
        return out.all();
    }

    public List<String> err() {
        return err.all();
    }

    /** To the wrapper alone. */
    public void signal(String name) throws IOException, InterruptedException {
        signal(name, process.pid());
    }

    public static void signal(String name, long pid) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid)
                .inheritIO()
                .start();
        if (kill.waitFor() != 0) {
            throw new AssertionError("no process to send SIG" + name + " to");
        }
    }

    /** Sends SIGSTOP and waits for its effect: all threads run on until one of them takes the signal. Linux only. */
    public static void freeze(long pid) throws IOException, InterruptedException {
        signal("STOP", pid);
        Path status = Path.of("/proc", Long.toString(pid), "status");
        Awaitility.await()
                .atMost(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .until(() -> Files.readString(status), text -> text.contains("State:\tT"));
    }

    /** At once, without another process. */
    public void kill() {
        process.toHandle().destroyForcibly(); // unlike the process itself, it leaves the streams open
    }

    /** The process that says of itself that its id is {@code pid}, wherever it may be. */
    public Optional<ProcessHandle> outside(long pid) {
        return process.descendants()
                .filter(one -> {
                    List<String> ids = ids(one);
                    return ids.size() > 1 && ids.get(ids.size() - 1).equals(Long.toString(pid));
                })
                .findFirst()
                .or(() -> ProcessHandle.of(pid));
    }

    /** In each namespace one, the innermost last. */
    private static List<String> ids(ProcessHandle one) {
        try {
            return Files.readAllLines(Path.of("/proc", Long.toString(one.pid()), "status")).stream()
                    .filter(line -> line.startsWith("NSpid:"))
                    .map(line -> List.of(line.substring(6).strip().split("\\s+", -1)))
                    .findFirst()
                    .orElse(List.of());
        } catch (IOException e) {
            return List.of();
        }
    }

    /** The guard that is alive at this moment. */
    public ProcessHandle guard() {
        return process.descendants().filter(Wrapper::isGuard).findFirst().orElseThrow();
    }

    private static boolean isGuard(ProcessHandle one) {
        return one.info().commandLine().orElse("").contains("highlander-guard");
    }

    /** And more may come. */
    public void type(String text) throws IOException {
        process.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    public void write(String text) throws IOException {
        type(text);
        process.getOutputStream().close();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** The exit status; all that was printed is read by then. */
    public int await() throws InterruptedException {
        if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("still runs; " + this);
        }
        out.join();
        err.join();
        return process.exitValue();
    }

    @Override
    public void close() {
        // Not the guard: it sees to what has left the tree.
        process.descendants().filter(one -> !isGuard(one)).forEach(ProcessHandle::destroyForcibly);
        kill();
    }

    @Override
    public String toString() {
        return "stdout " + out.all() + ", stderr " + err.all();
    }

    /** The lines of a stream, as they come. */
    private static final class Lines {
        private final String name;
        private final List<String> lines = new ArrayList<>();
        private final Thread reader;
        private boolean ended;

        Lines(String name, InputStream stream) {
            this.name = name;
            reader = new Thread(() -> read(stream), name);
            reader.setDaemon(true);
            reader.start();
        }

        private void read(InputStream stream) {
            try (BufferedReader text = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
                for (String line = text.readLine(); line != null; line = text.readLine()) {
                    synchronized (lines) {
                        lines.add(line);
                        lines.notifyAll();
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                synchronized (lines) {
                    ended = true;
                    lines.notifyAll();
                }
            }
        }

        /** The line that is the {@code count}th with {@code part} in it. Empty if it does not come. */
        Optional<String> await(String part, int count) throws InterruptedException {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            synchronized (lines) {
                while (true) {
                    List<String> found =
                            lines.stream().filter(line -> line.contains(part)).toList();
                    if (found.size() >= count) {
                        return Optional.of(found.get(count - 1));
                    }
                    long left = end - System.nanoTime();
                    if (ended || left <= 0) {
                        return Optional.empty();
                    }
                    TimeUnit.NANOSECONDS.timedWait(lines, left);
                }
            }
        }

        List<String> all() {
            synchronized (lines) {
                return List.copyOf(lines);
            }
        }

        void join() throws InterruptedException {
            reader.join(TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
        }
    }
}
