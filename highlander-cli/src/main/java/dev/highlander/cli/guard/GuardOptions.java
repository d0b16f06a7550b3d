package dev.highlander.cli.guard;

import dev.highlander.cli.input.Converters;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.Settings;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.place.PlaceOptions;
import dev.highlander.cli.report.ExplainReport;
import dev.highlander.cli.run.ChildOptions;
import dev.highlander.lock.Key;
import dev.highlander.postgres.ListenAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how a command is kept from outliving its key. */
public final class GuardOptions implements Settings.Aware {
    @Option(
            names = "--on-loss",
            paramLabel = "HOW",
            order = 35,
            converter = OfOnLoss.class,
            completionCandidates = OfOnLoss.class,
            description =
                    "How the command is stopped when the key is lost: term, it is sent SIGTERM and has the grace, but"
                            + " at most 0.3 of the lease; or kill, at once. Default: term.")
    private OnLoss onLoss = OnLoss.TERM;

    @Option(
            names = "--guard-by",
            paramLabel = "MEANS",
            order = 36,
            converter = OfGuard.class,
            completionCandidates = OfGuard.class,
            description =
                    "How the command's processes are held together. cgroup: a control group, which nothing leaves"
                            + " unless it may move processes between groups; needs one that can be written. namespace: a process"
                            + " id namespace, which nothing leaves at all; the command sees other process ids, only its own"
                            + " processes, and for an ordinary user a user namespace. portable: the environment, the parents and a"
                            + " mark in the limits of processes; without prlimit there is no mark, and one that clears or overwrites"
                            + " its environment and also leaves its parent is not found. Default: auto, which is cgroup where it can be had, and else portable.")
    private GuardChoice choice = GuardChoice.AUTO;

    @Option(
            names = "--listen",
            paramLabel = "ADDRESS:PORT",
            order = 37,
            description =
                    "Have the guard listen at this literal address of this machine, and ask the guards of other nodes"
                            + " that do: when one is killed with its command, another takes over at once. The guard is a small"
                            + " JVM then. Default: nowhere.")
    private @Nullable ListenAddress listen;

    private Settings settings = Settings.none();

    private static final class OfOnLoss extends Converters.OfChoice<OnLoss> {
        OfOnLoss() {
            super(OnLoss.class);
        }
    }

    private static final class OfGuard extends Converters.OfChoice<GuardChoice> {
        OfGuard() {
            super(GuardChoice.class);
        }
    }

    @Override
    public void settings(Settings where) {
        settings = where;
    }

    /**
     * The address at which the guard listens; null for none. Only nodes on Postgres ask a guard.
     *
     * @throws FailedException if {@code --listen} is given with another lock service, unless the option that chooses the lock
     *     service has higher precedence
     */
    @Nullable
    public ListenAddress listen(PlaceOptions where) {
        String without = where.otherThanPostgres();
        if (without.isEmpty()) {
            return listen;
        }
        if (listen != null && !settings.outranks(without, "listen")) {
            throw FailedException.usage(settings.shown("listen") + " has no meaning with " + where.shown() + ": "
                    + (where.isLocal()
                            ? "nodes on other machines don't share its lock files"
                            : "no other node asks there")
                    + ". Leave it out.");
        }
        return null;
    }

    /** Creates the factory of guards for the command of {@code key}. The guards listen at {@code address}, unless it is null. */
    public Guards guards(Key key, @Nullable ListenAddress address, Map<String, String> environment) {
        return new Guards(key, choice, address, environment);
    }

    public GuardedCommand command(GuardedCommand.Task task, Guards guards, Narrator narrator) {
        return new GuardedCommand(task, onLoss, guards, narrator::say);
    }

    /** The way a command is stopped with these options, for {@code highlander explain}. */
    public ExplainReport.Stop explained(ChildOptions child, PlaceOptions where) {
        return new ExplainReport.Stop(
                child.grace(), child.longestScripts(), onLoss == OnLoss.KILL, choice.afterFreeze(), listen(where));
    }
}
