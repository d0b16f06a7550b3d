package dev.highlander.jdbc.internal.connection;

/** The log of what happens to the connections of the application. */
public final class LoanLog {
    /** This logger keeps the name of earlier releases, because users have configured that name. */
    public static final System.Logger LOG = System.getLogger("dev.highlander.postgres");

    private LoanLog() {}
}
