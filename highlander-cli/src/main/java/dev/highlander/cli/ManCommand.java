package dev.highlander.cli;

import dev.highlander.cli.input.ExitStatus;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Prints the manual page. {@code commands} supplies the parser with all subcommands and their options. */
@Command(name = "man", header = "Prints the manual page.", footer = "  highlander man | man -l -")
record ManCommand(PrintStream out, Supplier<CommandLine> commands) implements Callable<Integer> {
    @Override
    public Integer call() {
        out.print(ManPage.of(commands.get().getCommandSpec()));
        return ExitStatus.OK;
    }
}
