package dev.highlander.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The few operating-system commands that are needed. */
public final class Programs {
    static final File NOTHING = new File("/dev/null");

    private Programs() {}

    record Result(int exit, String output) {}

    /**
     * Finds a program on the {@code PATH}, or where Debian has servers, which is not on the path of ordinary users. A
     * link to a program of another name does not count, because MariaDB has one with the name of MySQL's program.
     */
    static Optional<Path> find(String name) {
        String path = System.getenv().getOrDefault("PATH", "");
        return Stream.concat(Stream.of(path.split(File.pathSeparator)), Stream.of("/usr/sbin"))
                .map(each -> Path.of(each, name))
                .filter(each -> Files.isExecutable(each) && isNamed(each, name))
                .findFirst();
    }

    /** Names the first of the programs that is not installed, as the reason why a test is skipped. */
    public static Optional<String> missing(String... names) {
        return Stream.of(names)
                .filter(name -> find(name).isEmpty())
                .findFirst()
                .map(name -> "There is no " + name + " on the PATH.");
    }

    /** Puts a program into a session of its own, out of reach of a signal to our process group. macOS has no setsid for that. */
    public static List<String> ownSession(List<String> command) {
        List<String> longer = new ArrayList<>(command);
        find("setsid").ifPresent(setsid -> longer.add(0, setsid.toString()));
        return longer;
    }

    private static boolean isNamed(Path program, String name) {
        try {
            return program.toRealPath().endsWith(name);
        } catch (IOException _) {
            return false;
        }
    }

    /** A command in an environment that says nothing to Postgres, with messages in English. */
    static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("LC_ALL", "C");
        return builder;
    }

    /** Starts a server that dies with this JVM. It gets a thread of its own, because the kernel kills it when the starting thread ends. */
    static Process launch(Path program, List<String> arguments, Path log) {
        return launch(program, arguments, log, "KILL");
    }

    /** The same for a server that must get another signal than SIGKILL. */
    static Process launch(Path program, List<String> arguments, Path log, String signal) {
        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", signal, program.toString()));
        command.addAll(arguments);
        CompletableFuture<Process> started = new CompletableFuture<>();
        Thread parent = new Thread(
                () -> {
                    try {
                        Process mine = builder(command)
                                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                                .start();
                        started.complete(mine);
                        mine.waitFor();
                    } catch (IOException | InterruptedException e) {
                        started.completeExceptionally(e);
                    }
                },
                "parent of " + program.getFileName());
        parent.setDaemon(true);
        parent.start();
        return started.join();
    }

    /** Runs a command to its end, which has to be near. */
    static Result run(List<String> command) throws IOException {
        return run(command, InputStream.nullInputStream());
    }

    /** The same for one that reads {@code input}. */
    static Result run(List<String> command, InputStream input) throws IOException {
        Process process = builder(command).start();
        try (var to = process.getOutputStream()) {
            input.transferTo(to);
        } catch (IOException _) {
            // It has ended early. Its output says why.
        }
        try (var output = process.getInputStream()) {
            String said = new String(output.readAllBytes(), UTF_8);
            waitFor(process, Duration.ofSeconds(10));
            return new Result(process.exitValue(), said);
        }
    }

    /** Sends a signal by the shell's own {@code kill}, as slim images have no other. */
    static void signal(String name, long pid) throws IOException {
        Result result = run(List.of("/bin/sh", "-c", "kill -s \"$1\" \"$2\"", "sh", name, Long.toString(pid)));
        if (result.exit() != 0) {
            throw new IOException("kill -s " + name + " " + pid + ": " + result.output());
        }
    }

    /** Waits for a process through interrupts, which it keeps, and tells whether the process has ended. */
    static boolean waitFor(Process process, Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
