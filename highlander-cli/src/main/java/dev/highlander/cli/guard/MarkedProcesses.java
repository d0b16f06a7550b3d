package dev.highlander.cli.guard;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the processes that carry a cookie in the environment variable {@value #VARIABLE}. These are all descendants of a
 * command, including orphans, unless they have cleared their environment.
 */
final class MarkedProcesses {
    static final String VARIABLE = "HIGHLANDER_GUARD";

    private static final Path PROC = Path.of("/proc");
    private static final String LOCKS = "Max file locks ";
    /** The flag of a kernel thread. Process 2 is the parent of all kernel threads, except in a container. */
    private static final long OF_KERNEL = 0x200000;

    private static final int FLAGS = 6;
    private static final int THREADS = 17;

    private MarkedProcesses() {}

    /** Whether this system shows the environments of processes. */
    static boolean canBeFound() {
        return Files.isReadable(PROC.resolve("self/environ"));
    }

    /**
     * The processes whose {@value #VARIABLE} contains {@code word}. Zombies have no environment and are not listed. A process
     * also has no environment during an {@code exec}, so callers must repeat an empty search.
     */
    static List<ProcessHandle> of(String word) throws IOException {
        return withCookies(cookies -> cookies.contains(word));
    }

    static List<ProcessHandle> withCookies(Predicate<String> wanted) throws IOException {
        return find(process -> wanted.test(cookiesOf(process)));
    }

    /** The processes whose mark (see {@link PortableEnclosures}) begins with {@code mark}. Zombies keep their mark. */
    static List<ProcessHandle> withLimit(String mark) throws IOException {
        return find(process -> markOf(process).startsWith(mark));
    }

    /** A process with the value of its {@value #VARIABLE} and its mark. Either may be empty. */
    record Carrier(ProcessHandle process, String cookies, String mark) {}

    /** All processes that have a cookie or a mark. */
    static List<Carrier> all() throws IOException {
        List<Carrier> carriers = new ArrayList<>();
        var _ = find(process -> {
            String cookies = cookiesOf(process);
            String mark = markOf(process);
            if (!cookies.isEmpty() || PortableEnclosures.isMark(mark)) {
                handle(process).ifPresent(one -> carriers.add(new Carrier(one, cookies, mark)));
            }
            return false;
        });
        return carriers;
    }

    /** Empty if the process is gone. */
    private static String markOf(Path process) {
        return limitOfLocks(readOrEmpty(process.resolve("limits")));
    }

    /** Reads the soft limit of file locks from the text of {@code /proc/PID/limits}. */
    static String limitOfLocks(String limits) {
        int at = limits.indexOf(LOCKS);
        return at < 0 ? "" : limits.substring(at + LOCKS.length()).strip().split("\\s", 2)[0];
    }

    /** Uses a plain stream, because a channel is much slower until the JIT has compiled it. That would delay each handover. */
    private static String read(Path file) throws IOException {
        try (InputStream in = new FileInputStream(file.toFile())) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    private static List<ProcessHandle> find(Predicate<Path> wanted) throws IOException {
        List<ProcessHandle> found = new ArrayList<>();
        Set<String> kernel = ofKernel();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC)) {
            for (Path process : processes) {
                String name = process.getFileName().toString();
                if (Character.isDigit(name.charAt(0)) && !kernel.contains(name) && wanted.test(process)) {
                    handle(process).ifPresent(found::add);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return found;
    }

    /**
     * The ids of the kernel's threads, which a search skips. There may be thousands, and reading each would delay starts and
     * stops.
     */
    static Set<String> ofKernel() {
        try {
            long flags = Long.parseLong(fields(PROC.resolve("2"))[FLAGS]);
            return (flags & OF_KERNEL) == 0
                    ? Set.of()
                    : new HashSet<>(Arrays.asList(
                            read(PROC.resolve("2/task/2/children")).strip().split(" ", -1)));
        } catch (IOException _) { // no such process, or a kernel without such lists
            return Set.of();
        }
    }

    private static String cookiesOf(Path process) {
        String environment = environment(process);
        int at = ("\0" + environment).indexOf("\0" + VARIABLE + "=");
        return at < 0 ? "" : environment.substring(at).split("\0", 2)[0];
    }

    /** Empty if the process is gone, or belongs to another user. */
    private static String environment(Path process) {
        try {
            String environment = readOrEmpty(process.resolve("environ"));
            if (!environment.isEmpty() || !isWithoutMainThread(fields(process))) {
                return environment;
            }
            try (Stream<Path> threads = Files.list(process.resolve("task"))) {
                return threads.map(thread -> readOrEmpty(thread.resolve("environ")))
                        .filter(one -> !one.isEmpty())
                        .findFirst()
                        .orElse("");
            }
        } catch (IOException | UncheckedIOException _) {
            return "";
        }
    }

    private static String readOrEmpty(Path file) {
        try {
            return read(file);
        } catch (IOException _) {
            return "";
        }
    }

    /** Like {@link ProcessHandle#isAlive}, but false for a zombie. */
    static boolean lives(ProcessHandle process) {
        if (!process.isAlive()) {
            return false;
        }
        try {
            String[] fields = fields(PROC.resolve(Long.toString(process.pid())));
            return !isEnded(fields) || isWithoutMainThread(fields);
        } catch (IOException _) {
            return process.isAlive();
        }
    }

    /** The fields of {@code stat}, from the state on. */
    private static String[] fields(Path process) throws IOException {
        String stat = read(process.resolve("stat"));
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    }

    /** Whether the main thread has ended. The state in {@code /proc} says nothing about other threads. */
    private static boolean isEnded(String[] fields) {
        return fields[0].equals("Z") || fields[0].equals("X");
    }

    /** Whether the main thread has ended while other threads still run. */
    private static boolean isWithoutMainThread(String[] fields) {
        return isEnded(fields) && Integer.parseInt(fields[THREADS]) > 1;
    }

    private static Optional<ProcessHandle> handle(Path process) {
        return ProcessHandle.of(Long.parseLong(process.getFileName().toString()));
    }
}
