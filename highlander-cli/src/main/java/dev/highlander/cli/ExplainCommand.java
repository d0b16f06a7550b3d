package dev.highlander.cli;

import dev.highlander.cli.guard.GuardOptions;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.cli.place.NodeOptions;
import dev.highlander.cli.report.ExplainReport;
import dev.highlander.cli.run.ChildOptions;
import dev.highlander.cli.run.HttpOptions;
import dev.highlander.cli.run.JobOptions;
import dev.highlander.internal.settings.PlaceCheck;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.Listen;
import dev.highlander.spi.Visitors;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "explain",
        customSynopsis = "highlander explain [--locks URL] [--lease TIME] [--grace TIME] [OPTIONS]%n",
        header = "Prints what a configuration guarantees and costs.",
        description = {
            "Takes all options of run, and the agent's --outlast. Shows what happens to the command when its node is stopped,"
                    + " killed, frozen or cut off, and how long a takeover can take. A table adds the times of a component and of a job's run. The figures are computed"
                    + " without a database. --connect also tries the connection.",
            "",
            "--takeover-within and --stop-within set limits for a command or a loop. If the configuration exceeds one, the command fails and says what to change.%n",
        },
        exitCodeList = {
            "0:the explanation is on standard output",
            "64:the command line is wrong, or contradicts itself",
            "69:with --connect: the lock service can't be reached",
            "70:a bug in highlander",
            "78:with --connect: the lock service refuses this node",
        },
        footer = {
            "  highlander explain --lease 5s",
            "  highlander explain --lease 5s --takeover-within 15s --stop-within 30s --json",
            "  highlander explain --connect",
        })
final class ExplainCommand extends LockServiceCommand {
    private static final int QUESTIONS = 5;
    /** A key that no node claims, for measuring a round trip. */
    private static final Key PROBE = Key.of("highlander explain");

    @Mixin(name = HelpOptions.RARE)
    private final OfRun ofRun = new OfRun();

    @Mixin
    private final NodeOptions how = new NodeOptions();

    @Mixin
    private final ChildOptions child = new ChildOptions();

    @Mixin
    private final OutlastOption outlast = new OutlastOption();

    @Mixin
    private final GuardOptions guard = new GuardOptions();

    @Option(
            names = "--takeover-within",
            paramLabel = "TIME",
            order = 50,
            description = "Fail unless another node takes over within this time after any failure.")
    private @Nullable Duration takeoverWithin;

    @Option(
            names = "--stop-within",
            paramLabel = "TIME",
            order = 51,
            description =
                    "Fail if a shutdown after SIGTERM can take longer than this time, such as your terminationGracePeriodSeconds.")
    private @Nullable Duration stopWithin;

    @Option(names = "--connect", order = 52, description = "Also test the connection to the lock service.")
    private boolean connect;

    @Option(names = "--json", order = 53, description = "Write JSON instead of text.")
    private boolean json;

    private Listen listenInUrl = Listen.OFF;

    /** The options of {@code run} that do not change the guarantee. */
    static final class OfRun {
        @Mixin
        final RunOptions run = new RunOptions();

        @Mixin
        final JobOptions job = new JobOptions();

        @Mixin
        final HttpOptions http = new HttpOptions();
    }

    @Override
    public Integer call() throws InterruptedException {
        logging.configure();
        where.refuseLedger(how);
        boolean isGiven = where.isGiven(environment) || connect;
        LockServiceClient client = isGiven
                ? where.place(environment, how, Listen.OFF, this::noteWithoutListening)
                : where.anyPostgres(how);
        if (client.isPeerToPeer() && connect) {
            throw FailedException.usage(
                    "--connect can't be used with a peer cluster, because this process would join it and count for its quorum. Leave it out.");
        }
        ofRun.job.check(child, client.isPeerToPeer());
        Node node = how.node();
        Lease lease = client.lease(how);
        Optional<Duration> outage = outlast.checked(lease);
        String name = isGiven ? client.toString() : "Postgres (no URL given)";
        ExplainReport explanation = report(name, client, node, Optional.empty());
        refuse(explanation);
        if (connect) {
            explanation = ask(client, node, lease);
            refuse(explanation);
        }
        out.println(json ? explanation.json(outage) : explanation.text(outage));
        if (guard.isOff()) {
            printToStderr(
                    "WARN",
                    "This explanation holds only with a guard. With --guard-by none, a command goes on if highlander is killed or"
                            + " frozen, and two copies can then run.");
        } else if (!GuardOptions.canGuard()) {
            printToStderr(
                    "WARN",
                    "This explanation holds only on Linux. This system has no guard, so a command goes on if highlander is killed or"
                            + " frozen, and two copies can then run.");
        }
        return ExitStatus.OK;
    }

    private Listen noteWithoutListening(Listen inUrl) {
        listenInUrl = inUrl;
        return Listen.OFF;
    }

    private ExplainReport report(String name, LockServiceClient client, Node node, Optional<Locks> connected) {
        ExplainReport.Stop stop = guard.explained(child, where, listenInUrl);
        Explanation texts = client.explain(client.lease(how), stop.forLockService(), connected);
        return new ExplainReport(name, where.namespace().name(), node.name(), stop, texts, null);
    }

    private void refuse(ExplainReport explanation) {
        List<String> broken = explanation.broken(takeoverWithin, stopWithin);
        if (!broken.isEmpty()) {
            throw FailedException.usage(String.join(" ", broken));
        }
    }

    private ExplainReport ask(LockServiceClient client, Node node, Lease lease) throws InterruptedException {
        try (Locks locks = PlaceCheck.skipped(() -> client.open(node, lease))) {
            Condition condition = Visitors.firstCondition(locks);
            if (!condition.isReached()) {
                String problem = condition.problem().map(Problem::toString).orElse("The lock service does not answer.");
                throw new FailedException(
                        condition.phase() == Phase.REFUSED ? ExitStatus.REFUSED : ExitStatus.UNAVAILABLE, problem);
            }
            return report(client.toString(), client, node, Optional.of(locks))
                    .with(new ExplainReport.Finding("The lock service accepts this node.", roundTrip(locks)));
        }
    }

    /** Returns the shortest round trip of a few requests to the lock service, or null if a request fails or times out. */
    private static @Nullable Duration roundTrip(Locks locks) throws InterruptedException {
        long best = Long.MAX_VALUE;
        for (int i = 0; i < QUESTIONS; i++) {
            long asked = System.nanoTime();
            try {
                var _ = locks.holder(PROBE).toCompletableFuture().get(10, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException _) {
                return null;
            }
            best = Math.min(best, System.nanoTime() - asked);
        }
        return Duration.ofNanos(best);
    }
}
