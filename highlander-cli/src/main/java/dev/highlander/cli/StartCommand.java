package dev.highlander.cli;

import dev.highlander.Request;
import picocli.CommandLine.Command;

@Command(
        name = "start",
        customSynopsis = "highlander start KEY [--job NAME] [--locks URL] [OPTIONS]%n",
        header = "Asks the node that holds a key to run its job now.",
        description = {
            "The job is a scheduled job of an agent or an application. The extra run never overlaps another run, and does not change the schedule. This command does not wait for its end; 'highlander history' shows the outcome.",
            "",
            "You need the permission to write the records of jobs. If the nodes store no records, the job needs the setting started-by-anybody.%n",
        },
        exitCodeList = {
            "0:the run begins, or waits for the present run",
            "1:the key or the job is unknown, the key is paused or has no holder, or the holder refuses or does not answer",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable",
            "70:a bug in highlander",
        },
        footer = {"  highlander start report", "  highlander start billing --job invoices"})
final class StartCommand extends JobCommand {
    StartCommand() {
        super(Request::runNow, Request::runNow);
    }
}
