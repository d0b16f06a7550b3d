package dev.highlander;

/**
 * The response to a child that ignores its kill while its key is lost, so that another node is about to start a copy.
 */
public enum WhenStuck {
    /**
     * Write a thread dump to standard error, and halt this JVM with status {@value #EXIT_STATUS} before the lease ends.
     * This prevents a second copy, but ends the process. The default for a lock service that has a lease and promises
     * "never two", unless a debugger has launched the JVM.
     */
    HALT,
    /** Log an error and go on: two copies may run until the child ends. The default in all other cases. */
    REPORT;

    /** The exit status of a halted JVM. */
    public static final int EXIT_STATUS = 70;
}
