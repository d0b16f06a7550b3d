package dev.highlander.cli;

import dev.highlander.Request;
import dev.highlander.cli.agent.OutputFiles;
import dev.highlander.cli.agent.OutputFolder;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.Settings;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.internal.job.request.ForgetNode;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Node;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "forget",
        customSynopsis = "highlander forget (KEY [--job NAME] | --node NAME) [--locks URL] [OPTIONS]%n",
        header = "Removes a dead key, a dead node, or a renamed or removed job from the status.",
        description = {
            "A key is missing if its last holder died and nobody took over. Without --job, status and the dashboard stop reporting the key"
                    + " and its dead agents. Kubernetes, Redis and MongoDB also delete the entry of a free key. A node may claim the key again at any time.",
            "",
            "A job's history and output are lost, and it counts as new if it comes back. The command never removes a job that a running node still has, and a reserved key stays reserved.",
            "",
            "With --node, a dead node is no longer reported as a lost standby or holder, and its drain ends."
                    + " Its locks, its reservations and the records of its jobs stay.",
            "",
            "You need the permission to write the records of jobs.%n",
        },
        exitCodeList = {
            "0:the key, node or job is removed from the status",
            "1:there is nothing to forget, the node is alive, a running node has the job, or a node of the key does not answer",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable, or you may not write the records of jobs",
            "70:a bug in highlander",
        },
        footer = {
            "  highlander forget report",
            "  highlander forget billing --job invoices",
            "  highlander forget --node web-3"
        })
final class ForgetCommand extends RequestCommand {
    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable Key key;

    @Option(
            names = "--job",
            paramLabel = "NAME",
            order = 1,
            description = "The job. Default: all jobs of the key that no running node has.")
    private @Nullable String job;

    @Option(
            names = "--node",
            paramLabel = "NAME",
            order = 2,
            description = "The node or machine to forget. Can't be set by a variable or a file.")
    private @Nullable Node node;

    @Mixin
    private final OutputFiles outputs = new OutputFiles();

    @Override
    public Integer call() {
        Node retired = node;
        if (retired == null || settings.origin("node") != Settings.Origin.COMMAND_LINE) {
            return forgetKey(); // a variable or the configuration file names this machine's own node
        }
        if (key != null || settings.origin("job") == Settings.Origin.COMMAND_LINE) {
            throw FailedException.usage("--node retires a whole node. Leave out the key and --job.");
        }
        LockServiceClient client = place();
        return print(client.ask(access -> ForgetNode.request(retired.name(), access, asker())), client, false);
    }

    private int forgetKey() {
        int status = super.call();
        if (status == ExitStatus.OK) {
            try {
                forgetFiles(given(key));
            } catch (LocksUnavailableException | FailedException e) {
                printToStderr("WARN", "Output of " + key + " may be left on this machine. " + e.getMessage());
            }
        }
        return status;
    }

    /** The request also succeeds if it has only retired a dead standby. The job then keeps its output. */
    private void forgetFiles(Key forgotten) {
        OutputFolder folder = outputs.folderOf(forgotten, where.namespace(), environment);
        List<Key> kept = LastOutput.placesOf(forgotten).stream()
                .filter(each -> folder.read(each).isPresent())
                .toList();
        if (kept.isEmpty()) {
            return;
        }
        LockServiceClient client = place();
        if (client.history()
                        .only(Optional.of(forgotten), Optional.empty())
                        .jobs()
                        .isEmpty()
                && client.held(forgotten, gap -> printToStderr("WARN", gap))
                        .filter(entry -> entry.state() != KeyDirectory.State.SILENT)
                        .isEmpty()) {
            kept.forEach(folder::remove);
        }
    }

    @Override
    Request request() {
        return job == null ? Request.forget(given(key)) : Request.forget(given(key), job);
    }
}
