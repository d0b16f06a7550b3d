package dev.highlander.cli;

import dev.highlander.cli.input.ExitStatus;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(name = "man", header = "Prints the manual page.", footer = "  highlander man | man -l -")
final class ManCommand implements Callable<Integer> {
    private final PrintStream out;
    private final Supplier<CommandLine> commands;

    /** {@code commands} supplies the parser with all subcommands and their options. */
    ManCommand(PrintStream out, Supplier<CommandLine> commands) {
        this.out = out;
        this.commands = commands;
    }

    @Override
    public Integer call() {
        out.print(ManPage.of(commands.get().getCommandSpec()));
        return ExitStatus.OK;
    }
}
