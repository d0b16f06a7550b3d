package dev.highlander.cli;

import dev.highlander.cli.input.ExitStatus;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Prints the script for shells. {@code commands} supplies the parser with all subcommands and their options. */
@Command(
        name = "completion",
        header = "Prints the completion script for bash and zsh.",
        footer = "  . <(highlander completion)     (in ~/.bashrc or ~/.zshrc)")
record CompletionCommand(PrintStream out, Supplier<CommandLine> commands) implements Callable<Integer> {
    @Override
    public Integer call() {
        String script = AutoComplete.bash("highlander", commands.get());
        out.print(script.replaceFirst("^#!.*\n", "")); // Shells source the script, so it needs no #! line.
        return ExitStatus.OK;
    }
}
