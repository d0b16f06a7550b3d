package dev.highlander.cli;

import dev.highlander.cli.agent.OutputFiles;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.page.LockServiceSource;
import dev.highlander.cli.page.PageOptions;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.cli.run.HttpOptions;
import dev.highlander.cli.run.Signals;
import dev.highlander.cli.run.StatusServer;
import dev.highlander.page.internal.Page;
import dev.highlander.page.internal.Page.Reply;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "page",
        customSynopsis = "highlander page [--locks URL] [--http [HOST:]PORT] [OPTIONS]%n",
        header = "Serves a dashboard that shows what runs where, and whether jobs have run.",
        description = {
            "The dashboard shows problems, all keys, jobs and nodes, and a timeline. This command claims no key, and runs"
                    + " until it is interrupted. An agent serves the same dashboard at its --http.",
            "",
            "Anybody who can reach the port can see the dashboard. It shows the output of jobs only with --token-file, and buttons only with --control too.%n",
        },
        exitCodeList = {
            "0:a signal has stopped the dashboard",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable at the start",
            "70:a bug in highlander",
            "71:the port is not available",
        },
        footer = {
            "  highlander page --locks postgres://user@db.example/app",
            "  highlander page --http 9000 --control --token-file ~/.highlander-token",
        })
final class PageCommand extends LockServiceCommand {
    private static final int PORT = 8642;

    @Option(
            names = "--http",
            paramLabel = "[HOST:]PORT",
            order = 50,
            converter = HttpOptions.OfAddress.class,
            description = "Serve the dashboard at this address. Without HOST, only this machine can connect. Default: "
                    + PORT + ".")
    private @Nullable InetSocketAddress address;

    @Mixin
    private final OutputFiles outputs = new OutputFiles();

    @Mixin
    private final PageOptions options = new PageOptions();

    @Override
    public Integer call() {
        LockServiceClient client = place();
        PageOptions.Access access = options.access();
        StatusServer server = HttpOptions.open(
                address == null ? new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT) : address);

        LockServiceSource source = new LockServiceSource(
                client, key -> outputs.folderOf(key, where.namespace(), environment), Optional.empty());
        try (Page page = access.page(source, where.namespace(), ChronoUnit.FOREVER.getDuration())) {
            page.firstError().ifPresent(error -> {
                throw new FailedException(ExitStatus.UNAVAILABLE, error);
            });
            StatusServer.Routes routes = access.routes(page, server);
            server.add(request -> routes.answer(request)
                    .or(() -> Optional.of(CompletableFuture.completedFuture(Reply.error(404, "The page is at /.")))));
            CompletableFuture<Integer> ends = new CompletableFuture<>();
            Signals.handle("TERM", _ -> ends.complete(ExitStatus.OK));
            Signals.handle("INT", _ -> ends.complete(ExitStatus.OK));
            out.println("The page is at " + server.address() + "/");
            out.flush();
            return ends.join();
        }
    }
}
