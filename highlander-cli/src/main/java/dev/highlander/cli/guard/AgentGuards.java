package dev.highlander.cli.guard;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Listen;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/**
 * Guards the commands of an agent with two processes. A guard can only kill all its commands, so the runs that begin with a reservation
 * have their own. A guard that has died or has killed is replaced at the next start.
 */
public final class AgentGuards {
    @Option(
            names = "--guard-by",
            paramLabel = "MEANS",
            order = 36,
            converter = GuardOptions.OfGuard.class,
            completionCandidates = GuardOptions.OfGuard.class,
            description =
                    "How the guard finds the processes of a job, as for run: cgroup or portable. The agent can't use namespace or none. Default: auto, which is cgroup if available, and otherwise portable.")
    private GuardChoice choice = GuardChoice.AUTO;

    /** The configuration file of a machine may have this option for {@code highlander run}. */
    @Option(names = "--listen", paramLabel = "WHERE", hidden = true)
    private Listen listen = Listen.OFF;

    private final SharedScan scan = new SharedScan();
    private Map<String, String> environment = Map.of();
    private Duration margin = Duration.ZERO;
    private volatile Enclosures kind = _ -> Enclosure.NONE;
    private Consumer<String> warnings = _ -> {};
    private final Map<Trust, SharedGuard> present = new EnumMap<>(Trust.class);

    private enum Trust {
        LEASE,
        RESERVATION
    }

    /** Notes the setting {@code listen} of a URL for the warning of {@link #start}, and turns it off. */
    public Listen ignore(Listen configured) {
        listen = configured;
        return Listen.OFF;
    }

    /**
     * Starts the first guard. Call this before any other process is started.
     *
     * @throws FailedException if no guard is available
     */
    public synchronized void start(Map<String, String> variables, Lease lease, Narrator narrator)
            throws InterruptedException {
        if (choice == GuardChoice.NAMESPACE) {
            throw FailedException.usage(
                    "The agent can't put its jobs into namespaces. Give --guard-by auto, cgroup or portable.");
        }
        if (choice == GuardChoice.NONE) {
            throw FailedException.usage("The agent needs a guard. Give --guard-by auto, cgroup or portable.");
        }
        if (listen.isOn()) {
            narrator.warn(
                    "the setting listen is ignored, because the agent does not support fast takeover. After a crash, the next holder waits as usual.");
        }
        warnings = narrator::warn;
        environment = variables;
        margin = Duration.ofNanos(lease.margin());
        kind = choice.enclosures(environment);
        try {
            if (!MarkedProcesses.canBeFound()) {
                throw new IOException("this system has no /proc");
            }
            present.put(Trust.LEASE, made());
        } catch (IOException e) {
            throw new FailedException(
                    ExitStatus.SYSTEM,
                    "The agent can't start its guard process, because " + e.getMessage()
                            + ". It needs Linux, sh, grep and sleep.");
        }
        kind.remark().ifPresent(narrator::warn);
    }

    private SharedGuard made() throws IOException, InterruptedException {
        Guard guard = ShellGuard.start(environment);
        guard.failed().thenAccept(how -> {
            if (how.equals(Guard.KILLED)) {
                warnings.accept("the guard was killed; the next command starts under a new one");
            }
        });
        try {
            return new SharedGuard(guard, new NestedEnclosures(kind, scan), margin);
        } catch (IOException e) {
            guard.strike();
            throw e;
        }
    }

    private synchronized Guard share(Trust trust) throws IOException, InterruptedException {
        SharedGuard guard = present.get(trust);
        Guard share = guard == null ? null : guard.share();
        if (share == null) {
            guard = made();
            present.put(trust, guard);
            share = guard.share();
        }
        if (share == null) {
            throw new IOException("its guard process exited right after its start");
        }
        return share;
    }

    /** {@code news} receives a message for the user when the guard is killed or has killed the command. */
    public GuardedCommand command(GuardedCommand.Task task, StopMethod stopMethod, Consumer<String> news) {
        GuardSupply supply = new GuardSupply() {
            @Override
            public Guard next() throws IOException, InterruptedException {
                return share(Trust.LEASE);
            }

            @Override
            public Guard nextForReserved() throws IOException, InterruptedException {
                return share(Trust.RESERVATION);
            }

            @Override
            public Enclosures enclosures() {
                return kind;
            }
        };
        return new GuardedCommand(task, stopMethod, supply, news);
    }

    /** Ends each guard if all its commands have ended. Otherwise it kills them when this process ends. */
    public synchronized void close() {
        present.values().forEach(SharedGuard::close);
        present.values().forEach(SharedGuard::awaitEndIfClosed);
    }
}
