package dev.highlander.cli.guard;

/** How a command is stopped. The options of {@code run} and the keys of a job have the names of these parts. */
public record StopMethod(OnLoss onLoss, TermTo termTo) {}
