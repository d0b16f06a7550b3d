package dev.highlander.cli.guard;

import dev.highlander.cli.run.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Marks processes instead of enclosing them. A process inherits its resource limits, so a unique number in a limit identifies
 * the command's descendants. That works even for a daemon that has overwritten its environment and left its parents and its
 * session. The number is the soft limit of file locks, which Linux has ignored since 2.4.25.
 *
 * <p>This process sets the mark on itself, and the command inherits it. Guards are started without the mark.
 */
final class PortableEnclosures implements Enclosures {
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Path LIMITS_OF_FIRST = Path.of("/proc/1/limits");
    private static final String UNLIMITED = "unlimited";
    /**
     * The length of the outermost highlander's mark. A nested highlander appends digits, so the outer guard still finds all
     * processes by the prefix.
     */
    static final int DIGITS = 12;

    private static final int DIGITS_INSIDE = 18; // the number has 64 bits

    private final @Nullable Path prlimit;
    private final String before;
    private volatile String mark = "";

    private PortableEnclosures(@Nullable Path prlimit, String before) {
        this.prlimit = prlimit;
        this.before = before;
    }

    /** Without {@code prlimit}, processes are known by their environment and their parents alone. */
    static PortableEnclosures open(Map<String, String> environment) {
        try {
            return new PortableEnclosures(
                    Program.find("prlimit", environment)
                            .map(Path::toAbsolutePath)
                            .orElse(null),
                    limit());
        } catch (IOException _) {
            return new PortableEnclosures(null, UNLIMITED);
        }
    }

    private static String limit() throws IOException {
        return MarkedProcesses.limitOfLocks(Files.readString(LIMITS, StandardCharsets.ISO_8859_1));
    }

    @Override
    public synchronized <T> T startGuard(GuardStart<T> guard) throws IOException, InterruptedException {
        if (!mark.isEmpty()) {
            mark = "";
            setLimit(before);
        }
        T started = guard.start();
        String next = nextMark();
        mark = !next.isEmpty() && setLimit(next) ? next : "";
        return started;
    }

    /** Checks the length too, because a shorter text would match the marks of other commands. */
    static boolean isMark(String text) {
        return text.matches("[1-9][0-9]*") && (text.length() == DIGITS || text.length() == DIGITS_INSIDE);
    }

    private String nextMark() {
        String outer = before.length() == DIGITS ? before : "";
        int length = outer.isEmpty() ? DIGITS : DIGITS_INSIDE;
        if (prlimit == null || before.length() == DIGITS_INSIDE) {
            return "";
        }
        return randomMark(outer, length);
    }

    static String randomMark(String outer, int length) {
        StringBuilder digits = new StringBuilder(outer);
        while (digits.length() < length) {
            digits.append(ThreadLocalRandom.current().nextInt(1, 10));
        }
        return digits.toString();
    }

    /** The program that marks a command of an agent. Empty if there is none, or if an outer highlander's mark has to stay. */
    List<String> marker() {
        boolean works = prlimit != null
                && !isMark(before)
                && Program.succeeds(
                        List.of(
                                prlimit.toString(),
                                "--locks=" + randomMark("", DIGITS_INSIDE) + ":",
                                "/bin/sh",
                                "-c",
                                ":"),
                        Program.START_SECONDS);
        return works ? List.of(String.valueOf(prlimit)) : List.of();
    }

    /** Sets the limit of this process with {@code prlimit}, since Java can't. */
    private boolean setLimit(String value) {
        String own = Long.toString(ProcessHandle.current().pid());
        try {
            List<String> words = List.of(String.valueOf(prlimit), "--pid", own, "--locks=" + value + ":");
            return Program.succeeds(words, Program.START_SECONDS) && limit().equals(value);
        } catch (IOException _) {
            return false;
        }
    }

    /** Warns if {@code hidepid} hides the limits of other users' processes, unless no process here can change its user. */
    @Override
    public Optional<String> remark() {
        return !Files.isReadable(LIMITS) || Files.isReadable(LIMITS_OF_FIRST) || keepsUser()
                ? Optional.empty()
                : Optional.of(
                        "/proc hides the processes of other users here. If the command starts such a process, for example with sudo, the key may be released while it still runs");
    }

    private static boolean keepsUser() {
        try {
            return Files.readString(STATUS, StandardCharsets.ISO_8859_1).contains("\nNoNewPrivs:\t1\n");
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public Enclosure enclose(String cookie) {
        return mark.isEmpty() ? Enclosure.NONE : new Marked(mark);
    }

    @Override
    public String toString() {
        return "portable: processes are identified by their environment, "
                + (mark.isEmpty()
                        ? "and their parents, since prlimit can't mark them"
                        : "a marker in their resource limits, and their parents");
    }

    /** The processes that carry {@code mark}. */
    record Marked(String mark) implements Enclosure {
        @Override
        public Optional<String> order() {
            return Optional.of("mark " + ProcessHandle.current().pid() + " " + mark);
        }

        @Override
        public boolean listsAll() {
            return true;
        }

        @Override
        public Set<ProcessHandle> members() throws IOException {
            List<ProcessHandle> members = MarkedProcesses.withLimit(mark);
            members.remove(ProcessHandle.current());
            return Set.copyOf(members);
        }
    }
}
