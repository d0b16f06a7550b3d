package dev.highlander.cli;

import dev.highlander.Request;
import dev.highlander.lock.Key;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "forget",
        customSynopsis = "highlander forget KEY [--job NAME] [--locks URL] [OPTIONS]%n",
        header = "Retires a missing key, or a job that was renamed or removed.",
        description = {
            "A key is missing if its last holder died and nobody took over. Without --job, status and the page stop reporting the key"
                    + " and its dead agents. No lock changes, so a node may claim the key again at any time.",
            "",
            "A job's history is lost, and it counts as new if it comes back. The record of a job that a running node has is"
                    + " never removed, and a reserved key stays reserved.",
            "",
            "You need the right to write the records of jobs.%n",
        },
        exitCodeList = {
            "0:the key is retired, or the record is removed",
            "1:there is nothing to forget, a running node has the job, or a node of the key does not answer",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked, or you may not write the records",
            "70:a bug in highlander",
        },
        footer = {"  highlander forget report", "  highlander forget billing --job invoices"})
final class ForgetCommand extends RequestCommand {
    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable Key key;

    @Option(
            names = "--job",
            paramLabel = "NAME",
            order = 1,
            description = "The job. Default: all jobs of the key that no running node has.")
    private @Nullable String job;

    @Override
    Request request() {
        return job == null ? Request.forget(given(key)) : Request.forget(given(key), job);
    }
}
