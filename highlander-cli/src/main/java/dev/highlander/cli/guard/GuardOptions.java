package dev.highlander.cli.guard;

import dev.highlander.cli.input.Converters;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.Settings;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.place.LockServiceOptions;
import dev.highlander.cli.report.ExplainReport;
import dev.highlander.cli.run.ChildOptions;
import dev.highlander.lock.Key;
import dev.highlander.spi.Listen;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options that say how a command is kept from outliving its key. */
public final class GuardOptions extends Settings.Aware {
    @Option(
            names = "--on-loss",
            paramLabel = "HOW",
            order = 35,
            converter = OfOnLoss.class,
            completionCandidates = OfOnLoss.class,
            description = "How the command is stopped when the key is lost. term sends SIGTERM and allows the grace,"
                    + " but at most 0.3 of the lease. kill sends SIGKILL at once. Default: term.")
    private OnLoss onLoss = OnLoss.TERM;

    @Option(
            names = "--term-to",
            paramLabel = "WHOM",
            order = 35,
            converter = OfTermTo.class,
            completionCandidates = OfTermTo.class,
            description =
                    "Which processes of the command get SIGTERM at a stop: all, or first. With first, the others get"
                            + " it only when the first process has ended, so a worker such as Celery can finish its tasks. All"
                            + " are killed when the grace ends. Default: all.")
    private TermTo termTo = TermTo.ALL;

    @Option(
            names = "--guard-by",
            paramLabel = "MEANS",
            order = 36,
            converter = OfGuard.class,
            completionCandidates = OfGuard.class,
            description = "How the guard finds the command's processes. cgroup needs a writable control group; only a"
                    + " process with the permission to change groups can escape. namespace uses a process id namespace,"
                    + " which no process can escape. The command then sees only its own processes, under other ids,"
                    + " and an ordinary user also gets a user namespace. portable finds processes by their"
                    + " environment, their parents and a marker in their ulimits. Without prlimit it misses a process"
                    + " that both replaces its environment and leaves its parent. none starts no guard, so two"
                    + " copies can run if highlander is killed or frozen. Default: auto, which is cgroup if"
                    + " available, and otherwise portable.")
    private GuardChoice choice = GuardChoice.AUTO;

    @Option(
            names = "--listen",
            paramLabel = "WHERE",
            order = 37,
            description =
                    "Let the nodes watch each other's processes. If a node is killed with its command, another one"
                            + " then takes over at once. auto listens at the private address that leads to the lock service,"
                            + " on a free port. auto:PORT fixes the port, and ADDRESS:PORT both. The port"
                            + " after a fixed one is used too. The guard runs as a small JVM. Default: off.")
    private Listen listen = Listen.OFF;

    public static OnLoss parseOnLoss(String text) {
        return new OfOnLoss().convert(text);
    }

    public static TermTo parseTermTo(String text) {
        return new OfTermTo().convert(text);
    }

    private static final class OfTermTo extends Converters.OfChoice<TermTo> {
        OfTermTo() {
            super(TermTo.class);
        }
    }

    private static final class OfOnLoss extends Converters.OfChoice<OnLoss> {
        OfOnLoss() {
            super(OnLoss.class);
        }
    }

    static final class OfGuard extends Converters.OfChoice<GuardChoice> {
        OfGuard() {
            super(GuardChoice.class);
        }
    }

    /**
     * The setting for certificates of death.
     *
     * @throws FailedException if the lock service has none, unless the option that chooses it has higher precedence
     */
    public Listen listen(LockServiceOptions where) {
        String without = where.withoutCertificates();
        if (without.isEmpty()) {
            return listen;
        }
        if (listen.isOn() && !settings.outranks(without, "listen")) {
            throw FailedException.usage(settings.shown("listen") + " has no meaning with " + where.shown() + ": "
                    + (where.isLocal()
                            ? "nodes on other machines don't share its lock files"
                            : "this lock service does not support fast takeover")
                    + ". Leave it out.");
        }
        return Listen.OFF;
    }

    /** Creates the factory of guards for the command of {@code key}. */
    public Guards guards(Key key, Map<String, String> environment) {
        return new Guards(key, choice, environment);
    }

    public GuardedCommand command(GuardedCommand.Task task, Guards guards, Narrator narrator) {
        return new GuardedCommand(task, new StopMethod(onLoss, termTo), guards, narrator::warn);
    }

    /** Whether the user has chosen to run without a guard. */
    public boolean isOff() {
        return choice == GuardChoice.NONE;
    }

    /** Whether this system can have a guard at all. */
    public static boolean canGuard() {
        return MarkedProcesses.canBeFound();
    }

    /** The way a command is stopped with these options, for {@code highlander explain}. */
    public ExplainReport.Stop explained(ChildOptions child, LockServiceOptions where, Listen inUrl) {
        Listen option = listen(where);
        return new ExplainReport.Stop(
                child.grace(),
                child.longestScripts(),
                onLoss == OnLoss.KILL,
                choice.afterFreeze(),
                option.isOn() ? option : inUrl);
    }
}
