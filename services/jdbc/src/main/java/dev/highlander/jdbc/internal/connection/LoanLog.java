package dev.highlander.jdbc.internal.connection;

/** The log of what happens to the connections of the application. */
public final class LoanLog {
    /** This logger has the same name for all databases. The manual shows that name, and users configure it. */
    public static final System.Logger LOG = System.getLogger("dev.highlander.postgres");

    private LoanLog() {}
}
