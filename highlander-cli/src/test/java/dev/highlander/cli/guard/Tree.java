package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A command that is hard to kill, as its processes: itself, a child that has cleared its environment, a grandchild that has
 * left the tree, one that has left the session, too, and one that has done all of that. None of them cares for SIGTERM.
 */
public record Tree(List<ProcessHandle> processes) {
    private static final List<String> NAMES = List.of("up", "bare", "orphan", "session", "hidden");

    /** Each writes, five times a second, the time to {@code log}. */
    static String script(Path log) {
        return script("read -r now idle </proc/uptime; echo $now >>" + log + "; sleep 0.2");
    }

    /** They do nothing. */
    static String script() {
        return script("sleep 0.3");
    }

    private static String script(String step) {
        String loop = "while :; do " + step + "; done";
        return "trap '' TERM\n"
                + "env -i sh -c 'echo bare $$; " + loop + "' &\n"
                + "(sh -c 'echo orphan $$; " + loop + "' &)\n"
                + "(setsid sh -c 'echo session $$; " + loop + "' &)\n"
                + "(setsid env -i sh -c 'echo hidden $$; " + loop + "' &)\n"
                + "echo up $$; " + loop;
    }

    static Tree await(Wrapper wrapper) throws InterruptedException {
        return await(wrapper, 1);
    }

    /** The {@code count}th that the wrapper has started. */
    static Tree await(Wrapper wrapper, int count) throws InterruptedException {
        return await(wrapper, "", count);
    }

    /** The same for a job of an agent, whose lines begin with {@code prefix}. */
    static Tree await(Wrapper wrapper, String prefix, int count) throws InterruptedException {
        for (String name : NAMES) {
            wrapper.awaitOutCount(prefix + name + " ", count);
        }
        return new Tree(NAMES.stream()
                .map(name -> wrapper.out().stream()
                        .filter(line -> line.startsWith(prefix + name + " "))
                        .skip(count - 1)
                        .findFirst()
                        .orElseThrow())
                .flatMap(line -> wrapper.outside(Long.parseLong(line.substring(line.lastIndexOf(' ') + 1))).stream())
                .toList());
    }

    /** Holds only while it runs as a whole. */
    Tree isWhole() {
        assertThat(runs()).as("runs as a whole").isTrue();
        return this;
    }

    boolean runs() {
        return processes.size() >= NAMES.size() && processes.stream().allMatch(MarkedProcesses::lives);
    }

    Stream<ProcessHandle> living() {
        return processes.stream().filter(MarkedProcesses::lives);
    }

    /** Waits until all are dead, and returns how long that took, counted from {@code since}. */
    Duration awaitDeath(long since) {
        return awaitDeath(since, Duration.ofMillis(50));
    }

    Duration awaitDeath(long since, Duration interval) {
        while (living().findAny().isPresent()) {
            assertThat(System.nanoTime() - since)
                    .as("nanoseconds, and still alive: %s", living().toList())
                    .isLessThan(TimeUnit.MINUTES.toNanos(2));
            LockSupport.parkNanos(interval.toNanos());
        }
        return Duration.ofNanos(System.nanoTime() - since);
    }

    /** A command that says which of this tree it meets, and nothing if none. */
    String meet() {
        return "for pid in "
                + String.join(
                        " ",
                        processes.stream().map(one -> Long.toString(one.pid())).toList())
                + "; do grep -qs '^State:.[^ZX]' /proc/$pid/status && echo met $pid; done; echo done";
    }

    public static boolean lives(ProcessHandle process) {
        return MarkedProcesses.lives(process);
    }
}
