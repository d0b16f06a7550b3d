package dev.highlander.cli;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.report.HistoryText;
import dev.highlander.lock.Key;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "history",
        customSynopsis = "highlander history [--locks URL] [--key KEY] [--limit N] [OPTIONS]%n",
        header = "Shows which node ran which key, when, and how each term ended.",
        description = {
            "Reads the ledger, and shows the latest terms first. OUTCOME is held (it has not ended, as"
                    + " far as the ledger knows), clean (the command had stopped before the key was released), or"
                    + " lost (the node crashed, hung or was cut off, and a later term began). STATUS is the exit"
                    + " status of the command. A - means unknown.%n",
        },
        exitCodeList = {
            "0:the history is on standard output",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the server can't be asked, or keeps no ledger of this namespace",
            "70:a bug in highlander",
        },
        footer = {
            "  highlander history --key mail-relay",
            "  highlander history --limit 1000 --json",
        })
final class HistoryCommand extends PlaceCommand {
    @Option(names = "--key", paramLabel = "KEY", order = 1, description = "Show this key only.")
    private @Nullable Key key;

    @Option(names = "--limit", paramLabel = "N", order = 20, description = "Show at most this many terms. Default: 20.")
    private int limit = 20;

    @Option(names = "--json", order = 21, description = "Write JSON instead of a table.")
    private boolean json;

    @Override
    public Integer call() {
        if (limit < 1) {
            throw FailedException.usage("--limit " + limit + " would show nothing. Give 1 or more.");
        }
        List<HistoryText.Row> rows = place().ledger()
                .orElseThrow(() -> FailedException.usage("There is no history with " + where.shown()
                        + ", because the ledger is a table of Postgres's advisory locks. Name a Postgres."))
                .history(Optional.ofNullable(key), limit, gap -> tell("WARN", gap));
        out.println(json ? HistoryText.json(where.namespace(), rows) : HistoryText.table(rows));
        return ExitStatus.OK;
    }
}
