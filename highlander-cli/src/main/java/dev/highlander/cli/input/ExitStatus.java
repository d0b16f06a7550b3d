package dev.highlander.cli.input;

/**
 * The exit statuses of highlander itself. Every other status is the command's. These follow {@code sysexits.h},
 * {@code timeout(1)} and shells, so they seldom collide with a command's. The help texts list them.
 */
public final class ExitStatus {
    public static final int OK = 0;
    /** No node holds the key, a check has failed, or a request to the nodes was not carried out. */
    public static final int NOT_HELD = 1;
    /** An option, a variable or the configuration file is wrong; EX_USAGE of sysexits.h. */
    public static final int USAGE = 64;
    /** The lock service can't be reached, or asked; EX_UNAVAILABLE of sysexits.h. */
    public static final int UNAVAILABLE = 69;
    /** A bug in highlander; EX_SOFTWARE of sysexits.h. */
    public static final int INTERNAL = 70;
    /** The system refused a resource that highlander needs, such as a guard; EX_OSERR of sysexits.h. */
    public static final int SYSTEM = 71;
    /** A job gave up: another node holds the key, or a standstill forbids it; EX_TEMPFAIL of sysexits.h. */
    public static final int HELD_ELSEWHERE = 75;
    /** The lock service refuses this node until somebody changes something; EX_CONFIG of sysexits.h. */
    public static final int REFUSED = 78;
    /** The command was not ready in time, or has reached its time limit. {@code timeout(1)} uses the same status. */
    public static final int TIMED_OUT = 124;
    /** The command can't be executed. Shells use the same status. */
    public static final int NOT_EXECUTABLE = 126;
    /** The command is not found. Shells use the same status. */
    public static final int NOT_FOUND = 127;

    private ExitStatus() {}
}
