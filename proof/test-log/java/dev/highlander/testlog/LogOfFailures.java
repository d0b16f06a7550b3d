package dev.highlander.testlog;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Holds back the output of tests, and prints it only for a test that fails. Surefire can print all output or none.
 *
 * <p>The root pom adds this class to the tests of every module. Nothing is held back with {@code -Dtest.log=all}, or if {@code -Dtest}
 * or {@code -Dit.test} chooses the tests.
 */
public final class LogOfFailures implements TestExecutionListener {
    /** One for the whole JVM, because a logger keeps the stream that it saw first. */
    private static Log shared;

    private final Map<TestIdentifier, Long> starts = new ConcurrentHashMap<>();
    private Log log;
    private TestPlan plan;

    public LogOfFailures() {}

    LogOfFailures(Log log) {
        this.log = log;
    }

    /** Use this instead of {@link Redirect#INHERIT}, which sends the output of a child process straight to the console. */
    public static synchronized Redirect ofChild() {
        return shared != null && holdsBack() ? Redirect.appendTo(shared.path.toFile()) : Redirect.INHERIT;
    }

    private static boolean holdsBack() {
        return !"all".equals(System.getProperty("test.log"))
                && System.getProperty("test") == null
                && System.getProperty("it.test") == null;
    }

    /** Surefire replaces the streams after it has created its listeners, so this can't be done in the constructor. */
    private static synchronized Log takeOverStreams() {
        if (shared == null) {
            shared = new Log(
                    Path.of("target", "test-logs", ProcessHandle.current().pid() + ".log"), System.out);
            if (holdsBack()) {
                PrintStream held = new PrintStream(shared, true, StandardCharsets.UTF_8);
                System.setOut(held);
                System.setErr(held);
            }
        }
        return shared;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        this.plan = plan;
        if (log == null) {
            log = takeOverStreams();
        }
        log.open();
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        starts.put(test, log.mark("--- start of " + name(test)));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        long start = starts.remove(test);
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            StringWriter trace = new StringWriter();
            result.getThrowable().ifPresent(failure -> failure.printStackTrace(new PrintWriter(trace)));
            log.console.println("=== FAILED: " + name(test) + "\n" + log.since(start) + trace + "===");
        }
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        log.delete();
    }

    /** The class and method, without the engine at the root. */
    private String name(TestIdentifier test) {
        return plan.getParent(test)
                        .filter(parent -> parent.getParentId().isPresent())
                        .map(parent -> name(parent) + " > ")
                        .orElse("")
                + test.getDisplayName();
    }

    /** An unbuffered file, so that a JVM that crashes or is killed leaves its output behind. Between runs, output is dropped. */
    static final class Log extends OutputStream {
        private final Path path;
        private final PrintStream console;

        /** Not a channel: an interrupted thread would close that by writing to it. Child processes append, too. */
        private FileOutputStream file;

        Log(Path path, PrintStream console) {
            this.path = path;
            this.console = console;
        }

        synchronized void open() {
            try {
                Files.createDirectories(path.getParent());
                Files.deleteIfExists(path);
                file = new FileOutputStream(path.toFile(), true);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Writes a line and returns the position after it. */
        synchronized long mark(String line) {
            try {
                write((line + "\n").getBytes(StandardCharsets.UTF_8));
                return Files.size(path);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        synchronized String since(long position) {
            try (RandomAccessFile written = new RandomAccessFile(path.toFile(), "r")) {
                byte[] bytes = new byte[Math.toIntExact(written.length() - position)];
                written.seek(position);
                written.readFully(bytes);
                return new String(bytes, StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        synchronized void delete() {
            try {
                file.close();
                file = null;
                Files.delete(path);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void write(int oneByte) throws IOException {
            write(new byte[] {(byte) oneByte});
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
            if (file != null) {
                file.write(bytes, offset, length);
            }
        }
    }
}
