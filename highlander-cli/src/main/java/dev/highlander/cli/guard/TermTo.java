package dev.highlander.cli.guard;

/** The processes of a command that are asked to end when its stop begins. */
public enum TermTo {
    ALL,
    /** Only the command's own process, which stops its children itself. Any others are asked when it has ended. */
    FIRST
}
