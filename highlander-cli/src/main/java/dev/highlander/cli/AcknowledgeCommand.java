package dev.highlander.cli;

import dev.highlander.Request;
import dev.highlander.lock.Key;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "acknowledge",
        customSynopsis = "highlander acknowledge KEY [--job NAME] [--locks URL] [OPTIONS]%n",
        header = "Turns the last failure of a job into a note.",
        description = {
            "The failure then needs no person in status and on the page, and raises no alert. This also works for a lost run or a"
                    + " missed tick. The next failure, an overdue tick and a run that hangs are still problems.",
            "",
            "You need the right to write the records of jobs, even for a job that anybody may start.%n",
        },
        exitCodeList = {
            "0:the failure is acknowledged",
            "1:the job is unknown, or its last run has not failed",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked or stores no records, or you may not write them",
            "70:a bug in highlander",
        },
        footer = {"  highlander acknowledge report", "  highlander acknowledge billing --job invoices"})
final class AcknowledgeCommand extends RequestCommand {
    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable Key key;

    @Option(names = "--job", paramLabel = "NAME", order = 1, description = "The job, if the key has several.")
    private @Nullable String job;

    @Override
    Request request() {
        return job == null ? Request.acknowledge(given(key)) : Request.acknowledge(given(key), job);
    }
}
