package dev.highlander.cli;

import dev.highlander.Highlander;
import dev.highlander.TermStart;
import dev.highlander.cli.guard.GuardOptions;
import dev.highlander.cli.guard.GuardedCommand;
import dev.highlander.cli.guard.Guards;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.log.Terminal;
import dev.highlander.cli.place.Ledger;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.cli.place.NodeOptions;
import dev.highlander.cli.run.ChangeHook;
import dev.highlander.cli.run.ChildOptions;
import dev.highlander.cli.run.HttpOptions;
import dev.highlander.cli.run.JobOptions;
import dev.highlander.cli.run.Launch;
import dev.highlander.cli.run.Run;
import dev.highlander.cli.run.RunRecorder;
import dev.highlander.cli.run.ServiceManager;
import dev.highlander.cli.run.SignalForwarder;
import dev.highlander.cli.run.StatusServer;
import dev.highlander.cli.shell.RemoteClient;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "run",
        customSynopsis = "highlander run --key KEY [--locks URL] [OPTIONS] [--] COMMAND [ARGS...]%n",
        header = "Runs a command on one node at a time, among all nodes with the same key.",
        description = {
            "Waits until this node holds the key, then runs the command. The command stops before another"
                    + " node can start it.",
            "",
            "If the key is lost, for example because the database is unreachable, the"
                    + " command is stopped or killed within the lease. This node then stands by again, however long"
                    + " the outage lasts. When the command ends by itself, the key is released and highlander ends"
                    + " with the command's status (--restart runs it again, on any node). If other nodes stand by,"
                    + " the next one runs the command, unless --once-per finds that it has already succeeded.",
            "",
            "The command has highlander's standard streams, and HIGHLANDER_KEY, HIGHLANDER_TOKEN (a fencing number that grows with each new holder) and"
                    + " HIGHLANDER_NODE in its environment.",
            "",
            "SIGTERM and SIGINT stop the command: it gets the same signal, and SIGKILL after the grace. A"
                    + " second SIGINT kills it at once. The key is released when the command is dead. SIGHUP,"
                    + " SIGUSR1, SIGUSR2, SIGALRM, SIGWINCH, SIGURG, SIGPWR and, without a terminal, SIGTTIN and"
                    + " SIGTTOU are forwarded to the command. While no command runs, SIGHUP ends highlander if it"
                    + " has a terminal.",
            "",
            "The command includes all processes that it starts, even daemons. Processes that it leaves"
                    + " behind are stopped before the key is released. On Linux a separate process, the guard,"
                    + " kills them all if highlander is killed, or at the end of the lease if highlander is frozen."
                    + " --guard-by says how the guard finds them. Elsewhere there is no guard, and a command"
                    + " outlives a killed highlander.%n",
        },
        exitCodeList = {
            "n:the command's own status, also after a signal to highlander",
            "128+n:signal n ended the command, or highlander while no command ran",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service could not be used within --connect-timeout, or --once-per could not read earlier runs",
            "70:a bug in highlander",
            "71:the system refused a resource that highlander needs, such as a guard for the command or"
                    + " the port of --http or --bind",
            "75:with --if-free or --once-per: another node holds or has reserved the key, or the key is paused or this node drained",
            "78:the lock service refused this node when it first connected, and retrying won't help; or --once-per can't store its records",
            "124:the command was not ready within --ready-timeout, or has reached --time-limit",
            "126:the command is not executable",
            "127:the command is not found",
        },
        footer = {
            "  highlander run --key mail-relay --locks postgres://user@db.example/app -- ./relay.sh",
            "  highlander run --key mail-relay --restart always -- ./relay.sh      (uses DATABASE_URL)",
            "  highlander run --key backup --once-per 1h --time-limit 4h --quiet -- ./backup.sh    (by cron)",
            "  highlander run --key backup --locks file: -- ./backup.sh               (once on this machine)",
        })
final class RunCommand extends LockServiceCommand {
    @Mixin(name = HelpOptions.OWN)
    private final RunOptions own = new RunOptions();

    @Mixin
    private final NodeOptions how = new NodeOptions();

    @Mixin
    private final ChildOptions child = new ChildOptions();

    @Mixin
    private final JobOptions job = new JobOptions();

    @Mixin
    private final HttpOptions http = new HttpOptions();

    @Mixin
    private final GuardOptions guard = new GuardOptions();

    @Parameters(arity = "0..*", paramLabel = "COMMAND", hidden = true)
    private List<String> words = List.of();

    @Override
    public Integer call() {
        logging.configure();
        // Checked here, because picocli would report a missing option before a misspelt one.
        Key wanted = own.key;
        if (wanted == null) {
            throw FailedException.usage("There is no --key. Give --key KEY, the same on all nodes.");
        }
        if (words.isEmpty()) {
            throw FailedException.usage("There is no command to run. Give one after the options, or after --.");
        }
        where.refuseDoubtfulPlace(environment);
        UnaryOperator<Highlander> podLabel = child.podLabel(environment);
        where.refuseLedger(how);
        if (job.oncePer().isPresent()) {
            how.needJobRecords();
        } else if (!job.isGiven()) {
            how.haveNoJob();
        }
        Guards guards = guard.guards(wanted, environment);
        LockServiceClient client = where.place(environment, how, guard.listen(where), guards::listening);
        job.check(child, client.isPeerToPeer());
        Lease lease = client.lease(how);
        Node node = how.node();
        Launch launch = child.launch(words, environment);
        Narrator narrator = new Narrator(
                err,
                Terminal.isStandardError(environment),
                logging.format(),
                Map.of("key", wanted.toString(), "node", node.name()),
                own.quiet);
        if (!own.quiet) { // or cron would mail these warnings after each run
            warnOfSetup(narrator);
        }
        StatusServer server = http.open(narrator);
        // The locks open first, so that they connect while the guard tries its tools.
        Locks locks = client.open(node, lease);
        try {
            guards.start(launch, narrator);
        } catch (FailedException e) {
            locks.close();
            throw e;
        }
        client.tellWait(locks, narrator);
        GuardedCommand.Task task = GuardedCommand.Task.of(wanted, client, locks, lease, child.grace(), launch);
        GuardedCommand command = guard.command(task, guards, narrator);
        SignalForwarder.install(command::running, environment);
        Optional<RunRecorder> recorder = job.recorder(
                locks,
                how.keepsLedger() ? client.ledger().flatMap(Ledger::runs) : Optional.empty(),
                launch.program(),
                narrator);
        Optional<ChangeHook> hook = child.hook(launch, narrator);
        TermStart ready = child.untilReady(job.limited(command, child, launch.program(), narrator), launch);
        TermStart start = hook.map(one -> one.around(ready)).orElse(ready);
        Run run = new Run(
                locks,
                wanted,
                recorder.map(one -> one.around(start, command::hasKilledBackground))
                        .orElse(start),
                new Run.Options(
                        child,
                        job,
                        hook,
                        recorder,
                        new ServiceManager(environment, narrator),
                        own.address,
                        podLabel,
                        how.storedRequestsOnly()),
                launch,
                narrator);
        if (server != null) {
            run.answerAt(server, where.namespace());
        }
        return run.run(how.connectTimeout(client));
    }

    private void warnOfSetup(Narrator narrator) {
        askForInit(narrator);
        RemoteClient.calledBy(words).forEach(remote -> narrator.warn(remote.warning("the command")));
    }
}
