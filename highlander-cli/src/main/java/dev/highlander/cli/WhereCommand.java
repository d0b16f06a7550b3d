package dev.highlander.cli;

import dev.highlander.Location;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.cli.report.StatusSource;
import dev.highlander.cli.report.StatusText;
import dev.highlander.internal.request.Requester;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.spi.LockService.Visit;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "where",
        customSynopsis = "highlander where KEY [--locks URL] [OPTIONS]%n",
        header = "Shows which node runs a key, and at which address it can be called.",
        description = {
            "ADDRESS is the node's --address, or '-' if there is none or the node can't be asked.%n",
        },
        exitCodeList = {
            "0:the answer is on standard output",
            "1:nobody holds the key, or, with --only-address, no published address is known",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable",
            "70:a bug in highlander",
        },
        footer = {
            "  highlander where mail-relay",
            "  curl \"$(highlander where mail-relay --only-address)/queue\"",
        })
final class WhereCommand extends LockServiceCommand {
    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key to look for.")
    private @Nullable Key key;

    @Option(
            names = "--only-address",
            order = 20,
            description = "Print only the address that the holder has set with --address.")
    private boolean onlyAddress;

    @Option(names = "--json", order = 21, description = "Write JSON instead of a table.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        Key wanted = key;
        if (wanted == null) {
            throw FailedException.usage("The key is missing. Give one, as in 'highlander where mail-relay'.");
        }
        if (onlyAddress && json) {
            throw FailedException.usage("Both --only-address and --json are given. Give one of them.");
        }
        LockServiceClient client = place();
        Optional<KeyDirectory.Entry> entry = client.held(wanted, gap -> printToStderr("WARN", gap));
        Optional<StatusSource.Row> holder = entry.map(StatusSource.Row::of);
        if (holder.isEmpty()) {
            return none("no node holds the key " + PrintableText.of(wanted.toString()) + " in the namespace "
                    + where.namespace().name());
        }
        // The successor of a run without its lock answers too, as long as it settles.
        boolean runs = entry.orElseThrow().state() == KeyDirectory.State.RUNNING;
        Predicate<Location> isHolder = answer -> !runs || answer.token().isPresent();
        Visit<Optional<Location>> locate = (nodes, _, timeout) -> Requester.locate(nodes, wanted, timeout, isHolder);
        Optional<Location> location = onlyAddress ? client.talk(locate) : client.talkOr(Optional.empty(), locate);
        Optional<String> address = location.flatMap(Location::address).map(URI::toString);
        if (!onlyAddress) {
            List<StatusSource.Row> rows = List.of(completed(holder.get(), location, address));
            out.println(json ? StatusText.json(where.namespace(), rows) : StatusText.table(rows));
            return ExitStatus.OK;
        }
        if (address.isEmpty()) {
            return none(holder.get().node().orElse("") + " holds the key " + PrintableText.of(wanted.toString())
                    + " and has published no address; start it with --address");
        }
        out.println(address.get());
        return ExitStatus.OK;
    }

    private int none(String why) {
        printToStderr("INFO", why);
        return ExitStatus.NOT_HELD;
    }

    /** Completes {@code row} with the holder's own answer, because lock files and tables don't show whether the child runs. */
    private static StatusSource.Row completed(
            StatusSource.Row row, Optional<Location> location, Optional<String> address) {
        OptionalLong token = location.map(Location::token).orElse(OptionalLong.empty());
        return new StatusSource.Row(
                row.key(),
                location.map(where -> where.isRunning() ? "running" : "held").orElse(row.state()),
                location.flatMap(Location::node).or(row::node),
                location.flatMap(Location::since).or(row::since),
                token.isPresent() ? token : row.token(),
                address,
                row.waiting());
    }
}
