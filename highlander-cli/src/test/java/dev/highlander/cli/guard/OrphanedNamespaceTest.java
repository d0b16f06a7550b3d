package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.ListenAddress;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * When highlander is killed, the parent of a namespace's first process dies with it, and nothing leads to that process any more. A
 * guard that listens must keep its port open until the namespace is empty, because a closed port tells others that the command is
 * dead. Ordinary processes stand for the namespace here, since the kernel does not end those.
 */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class OrphanedNamespaceTest {
    private static final long MAX_MILLIS = 10_000;

    /** The guard does not say when it has found the process, so this gives it more time if that was too little. */
    @Test
    void the_guard_ends_after_the_first_process() throws Exception {
        boolean dead = false;
        for (long millis = 50; !dead && millis < MAX_MILLIS; millis *= 2) {
            dead = isDeadWithItsGuard(millis);
        }

        assertThat(dead).isTrue();
    }

    private static boolean isDeadWithItsGuard(long millis) throws Exception {
        Guard guard = ListeningGuard.start(System.getenv(), ListenAddress.parse("127.0.0.1:0"))
                .term(false);
        Process outside = new ProcessBuilder("sh", "-c", "sleep 1000 >/dev/null & echo $!; wait").start();
        ProcessHandle first = ProcessHandle.of(
                        Long.parseLong(outside.inputReader().readLine()))
                .orElseThrow();
        try {
            guard.order("test-" + UUID.randomUUID());
            guard.order("namespace yes");
            guard.order("started " + outside.pid());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
            outside.destroyForcibly().waitFor();

            guard.strike();

            return !MarkedProcesses.lives(first);
        } finally {
            first.destroyForcibly();
        }
    }
}
