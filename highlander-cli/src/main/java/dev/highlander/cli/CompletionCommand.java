package dev.highlander.cli;

import dev.highlander.cli.input.ExitStatus;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "completion",
        header = "Prints the completion script for bash and zsh.",
        footer = "  . <(highlander completion)     (in ~/.bashrc or ~/.zshrc)")
final class CompletionCommand implements Callable<Integer> {
    private final PrintStream out;
    private final Supplier<CommandLine> commands;

    /** {@code commands} supplies the parser with all subcommands and their options. */
    CompletionCommand(PrintStream out, Supplier<CommandLine> commands) {
        this.out = out;
        this.commands = commands;
    }

    @Override
    public Integer call() {
        String script = AutoComplete.bash("highlander", commands.get());
        out.print(script.replaceFirst("^#!.*\n", "")); // Shells source the script, so it needs no #! line.
        return ExitStatus.OK;
    }
}
