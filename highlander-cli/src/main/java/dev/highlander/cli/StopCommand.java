package dev.highlander.cli;

import dev.highlander.Request;
import picocli.CommandLine.Command;

@Command(
        name = "stop",
        customSynopsis = "highlander stop KEY [--job NAME] [--locks URL] [OPTIONS]%n",
        header = "Stops the present run of a job, and waits for its end.",
        description = {
            "Java code is interrupted, and all processes of a command get TERM, and KILL"
                    + " after the grace or at a second stop. The stopped run is not retried, and the schedule goes on.",
            "",
            "You need the permission to write the records of jobs, even for a job that anybody may start.%n",
        },
        exitCodeList = {
            "0:the run has ended",
            "1:the job is unknown or not running, its node refuses or does not answer, or the run has not ended within a minute",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable",
            "70:a bug in highlander",
        },
        footer = {"  highlander stop backup", "  highlander stop billing --job invoices"})
final class StopCommand extends JobCommand {
    StopCommand() {
        super(Request::stop, Request::stop);
    }
}
