package dev.highlander.cli.run;

import dev.highlander.TermStart;
import dev.highlander.cli.input.Converters;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Locks;
import dev.highlander.postgres.PostgresRuns;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that end, such as those of cron. */
public final class JobOptions {
    /** Records may be unavailable for a moment, even if {@code --once-per} is very short. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(30);

    /** A takeover and its settle fit into this many leases. */
    private static final int TAKEOVER_LEASES = 3;

    private final Instant started = Instant.now();

    @Option(
            names = "--if-free",
            order = 24,
            description =
                    "Do not stand by: end with status 75 if another node holds or has reserved the key, or if the key is paused"
                            + " or this node drained. If the key is free but an earlier copy may still run, wait until that"
                            + " copy must have stopped.")
    private boolean ifFree;

    @Option(
            names = "--once-per",
            paramLabel = "TIME",
            order = 25,
            description = {
                "Skip the command, with status 0, if it has already succeeded on any node in a run that began less than this time ago.",
                "Under cron, you may give its interval. Exits with 75 if the key is paused or this node is drained. It also does so if it waits longer than twice this time plus --time-limit plus three leases. Implies --job-records. Not"
                        + " in a peer cluster."
            })
    private @Nullable Duration oncePer;

    @Option(
            names = "--time-limit",
            paramLabel = "TIME",
            order = 25,
            converter = Converters.OfLimit.class,
            description = "Stop the command when it has run for this time: TERM, then KILL after the grace. It has then"
                    + " failed, with status 124. Default: 0, which means no limit.")
    private Duration timeLimit = Duration.ZERO;

    /** Refuses options that contradict {@code --once-per}. */
    public void check(ChildOptions child, boolean isPeerToPeer) {
        if (oncePer != null && isPeerToPeer) {
            throw FailedException.usage(
                    "--once-per needs the record of earlier runs, and a peer cluster forgets it when"
                            + " its nodes end. Keep the key in a database, or give --if-free instead.");
        }
        if (oncePer != null && child.restarts()) {
            throw FailedException.usage(
                    "--once-per is for a command that ends, and --restart runs it again. Give one of them.");
        }
    }

    /** Whether the command is a job. Otherwise it may be a daemon, which has no record. */
    public boolean isGiven() {
        return ifFree || oncePer != null || !timeLimit.isZero();
    }

    boolean ifFree() {
        return ifFree;
    }

    public Optional<Duration> oncePer() {
        return Optional.ofNullable(oncePer);
    }

    /** The time at which a run that begins now was asked for. */
    Instant tick() {
        return oncePer == null ? Instant.now() : started;
    }

    /**
     * How long to wait for another holder; empty for ever. With {@code --once-per} the wait must end, because cron starts another
     * process at each tick. It outlasts a run that is slower than that time, so that this node can try if the run fails.
     */
    Optional<Duration> longestWait(Locks locks) {
        if (ifFree) {
            return Optional.of(Duration.ZERO);
        }
        return oncePer()
                .map(window -> window.multipliedBy(2)
                        .plus(timeLimit)
                        .plus(locks.guarantee()
                                .lease()
                                .map(lease -> lease.length().multipliedBy(TAKEOVER_LEASES))
                                .orElse(Duration.ZERO)));
    }

    /** Zero stands for no limit. */
    Duration timeLimit() {
        return timeLimit;
    }

    /** Wraps {@code start} so that the command is stopped at its time limit. */
    public TermStart limited(TermStart start, ChildOptions child, String program, Narrator narrator) {
        if (timeLimit.isZero()) {
            return start;
        }
        return term -> new TimedChild(start.start(term), program, timeLimit, child.grace(), narrator::warn);
    }

    /** The recorder of the runs; empty for a daemon without a ledger. */
    public Optional<RunRecorder> recorder(Locks locks, Optional<PostgresRuns> runs, String program, Narrator narrator) {
        PostgresRuns ledger = runs.orElse(null);
        if (ledger == null && !isGiven()) {
            return Optional.empty();
        }
        EarlierRuns earlier = null;
        if (oncePer != null) {
            Duration timeout = oncePer.compareTo(MIN_TIMEOUT) > 0 ? oncePer : MIN_TIMEOUT;
            earlier = new EarlierRuns(locks.jobRecords(), ledger, oncePer, started, timeout, program, narrator);
        }
        return Optional.of(new RunRecorder(locks, ledger, this, earlier, program, narrator));
    }
}
