package dev.highlander.cli;

import dev.highlander.Request;
import picocli.CommandLine.Command;

@Command(
        name = "acknowledge",
        customSynopsis = "highlander acknowledge KEY [--job NAME] [--locks URL] [OPTIONS]%n",
        header = "Stops reporting the last failure of a job as a problem.",
        description = {
            "The failure stays visible in status and on the dashboard, but raises no alert. This also works for a lost run or a missed run. The next failure, an overdue run and a run that hangs are still problems.",
            "",
            "You need the permission to write the records of jobs, even for a job that anybody may start.%n",
        },
        exitCodeList = {
            "0:the failure is acknowledged",
            "1:the job is unknown, or its last run has not failed",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable or stores no job records, or you may not write them",
            "70:a bug in highlander",
        },
        footer = {"  highlander acknowledge report", "  highlander acknowledge billing --job invoices"})
final class AcknowledgeCommand extends JobCommand {
    AcknowledgeCommand() {
        super(Request::acknowledge, Request::acknowledge);
    }
}
