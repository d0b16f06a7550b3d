package dev.highlander.cli.run;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.log.Narrator;
import dev.highlander.postgres.PostgresRuns;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that end, such as those of cron. */
public final class JobOptions {
    @Option(
            names = "--if-free",
            order = 24,
            description = "Do not stand by: end with status 75 if another node holds the key, or if the key is paused"
                    + " or this node drained. If the key is free but an earlier copy may still run, wait until that"
                    + " copy must have stopped.")
    private boolean ifFree;

    @Option(
            names = "--once-per",
            paramLabel = "TIME",
            order = 25,
            description = "With --ledger: end with status 0 without running the command if a run that began within this"
                    + " time has succeeded on any node. The server's clock counts.")
    private @Nullable Duration oncePer;

    /**
     * Refuses options that contradict {@code --once-per}.
     *
     * @param ledgerKept whether this node keeps the ledger, beside which runs are recorded
     */
    public void check(boolean ledgerKept, ChildOptions child) {
        if (oncePer != null && !ledgerKept) {
            throw FailedException.usage(
                    "--once-per needs the record of earlier runs, which the database keeps only with --ledger."
                            + " Give --ledger on all nodes.");
        }
        if (oncePer != null && child.restarts()) {
            throw FailedException.usage(
                    "--once-per is for a command that ends, and --restart runs it again. Give one of them.");
        }
    }

    boolean ifFree() {
        return ifFree;
    }

    /** The recorder of the runs; empty where there is no table for them. */
    public Optional<RunRecorder> recorder(Optional<PostgresRuns> runs, String program, Narrator narrator) {
        return runs.map(kept -> new RunRecorder(kept, oncePer, program, narrator));
    }
}
