package dev.highlander.cli;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.place.Ledger;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.cli.report.HistoryText;
import dev.highlander.cli.report.JobsText.Check;
import dev.highlander.internal.job.request.History;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "history",
        customSynopsis = "highlander history [KEY] [--locks URL] [--limit N] [OPTIONS]%n",
        header = "Shows the runs of jobs, and which node ran which key.",
        description = {
            "Shows each job, and then the latest runs. A run's OUTCOME is running, succeeded, failed, timed_out, lost (its"
                    + " node crashed or lost the key, or somebody stopped it) or unknown (no end is recorded, and no node shows the run). A scheduled run that did not start is skipped (on"
                    + " purpose), missed or unknown. Where no records are stored, only running nodes know their jobs.",
            "",
            "With --ledger, a table of the latest terms comes first. A term is a period in which one node held a key. A term's OUTCOME is held (it has not ended, as"
                    + " far as the ledger knows), clean (the command had stopped before the key was released), failed,"
                    + " skipped, or lost (the node crashed, hung or was cut off, and a later term began). STATUS is the exit"
                    + " status of the command. A - means unknown.%n",
        },
        exitCodeList = {
            "0:the history is on standard output",
            "1:--succeeded-within is given, and a job has not succeeded in that time, or no job is known",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable, this role may not read the history, or Postgres keeps none for this namespace",
            "70:a bug in highlander",
        },
        footer = {
            "  highlander history mail-relay",
            "  highlander history --limit 1000 --json",
            "  highlander history backup --succeeded-within 26h",
        })
final class HistoryCommand extends KeyFilterCommand {
    @Option(names = "--job", paramLabel = "NAME", order = 2, description = "Show only jobs with this name.")
    private @Nullable Key job;

    @Option(
            names = "--limit",
            paramLabel = "N",
            order = 20,
            description = "Show at most this many terms, and this many runs. Default: 20.")
    private int limit = 20;

    @Option(names = "--json", order = 21, description = "Write JSON instead of a table.")
    private boolean json;

    @Option(
            names = "--succeeded-within",
            paramLabel = "TIME",
            order = 22,
            description = "Check that each job has succeeded within this time, and write a line for each. For alerts.")
    private @Nullable Duration within;

    private String suggestion = "";

    @Override
    public Integer call() {
        if (limit < 1) {
            throw FailedException.usage("--limit " + limit + " would show nothing. Give 1 or more.");
        }
        LockServiceClient client = place();
        return within == null ? show(client) : check(client, within);
    }

    private History read(LockServiceClient client) {
        History all = client.history();
        History history = all.only(key(), Optional.ofNullable(job));
        suggestion = all.similar(key(), Optional.ofNullable(job));
        history.gaps().forEach(gap -> printToStderr("WARN", "The history of jobs is incomplete. " + gap));
        return history;
    }

    /** Terms and jobs are kept apart, and a role may read only one of them. Either is still shown if the other fails. */
    private int show(LockServiceClient client) {
        History history;
        try {
            history = read(client);
        } catch (FailedException e) {
            List<HistoryText.Row> terms = terms(client.ledger().orElseThrow(() -> e));
            String gap = "The jobs can't be read. " + e.getMessage();
            printToStderr("WARN", gap);
            print(Optional.of(terms), List.of(), List.of(gap));
            return terms.isEmpty() ? ExitStatus.UNAVAILABLE : ExitStatus.OK;
        }
        Optional<List<HistoryText.Row>> terms = Optional.empty();
        try {
            terms = client.ledger().map(this::terms);
        } catch (FailedException e) {
            boolean isAbsent = Ledger.isAbsent(e);
            if (history.jobs().isEmpty() && (!isAbsent || !history.stored())) {
                tellIfUnstored(history);
                throw e;
            } else if (!isAbsent) {
                printToStderr("WARN", "The history of which node held which key can't be read. " + e.getMessage());
            }
        }
        print(terms, client.withCheckedRuns(history.jobs(), gap -> printToStderr("WARN", gap)), history.gaps());
        tellIfUnstored(history);
        if (!history.gaps().isEmpty()
                && !history.stored()
                && terms.orElse(List.of()).isEmpty()
                && history.jobs().stream().allMatch(each -> each.schedule().isEmpty())) {
            return ExitStatus.UNAVAILABLE; // a job without a schedule is only a name, whose record was not read
        }
        if (history.jobs().isEmpty() && terms.isEmpty() && !json) {
            printToStderr("INFO", noJob(client));
        }
        return ExitStatus.OK;
    }

    private List<HistoryText.Row> terms(Ledger ledger) {
        return ledger.history(key(), limit, gap -> printToStderr("WARN", gap));
    }

    private void print(Optional<List<HistoryText.Row>> terms, List<JobStatus> jobs, List<String> gaps) {
        out.println(
                json
                        ? HistoryText.json(where.namespace(), terms.orElse(List.of()), jobs, gaps, limit)
                        : HistoryText.tables(terms, jobs, limit));
    }

    private void tellIfUnstored(History history) {
        history.unasked().ifPresent(why -> printToStderr("INFO", "Only the jobs of running nodes are shown. " + why));
    }

    private int check(LockServiceClient client, Duration recently) {
        History history = read(client);
        Instant now = Instant.now();
        List<Check> checks = history.jobs().stream()
                .map(each -> Check.of(each, recently, now))
                .toList();
        if (json) {
            print(Optional.empty(), history.jobs(), history.gaps());
        } else {
            checks.forEach(check -> out.println(check.sentence()));
        }
        if (checks.isEmpty()) {
            tellIfUnstored(history);
            printToStderr("ERROR", noJob(client));
        }
        return !checks.isEmpty() && checks.stream().allMatch(Check::passed) ? ExitStatus.OK : ExitStatus.NOT_HELD;
    }

    private String noJob(LockServiceClient client) {
        return "No job" + (job == null ? "" : " called " + job)
                + key().map(key -> " with the key " + key).orElse("") + " is known in the namespace "
                + where.namespace().name() + "." + suggestion + " Asked: " + client;
    }
}
