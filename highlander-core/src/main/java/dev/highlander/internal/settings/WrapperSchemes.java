package dev.highlander.internal.settings;

/** The names that known drivers put in front of another driver's JDBC URL, as alternatives of a regular expression. */
public final class WrapperSchemes {
    /** These drivers only log or trace, and Highlander can find the connection below theirs. */
    public static final String OBSERVERS = "p6spy|log4jdbc|otel";

    public static final String AWS = "aws-wrapper";

    /** The rest of the URL names the database that these drivers reach. OpenTracing's connections count as an unknown wrapper's. */
    public static final String ALL = OBSERVERS + "|" + AWS + "|tracing";

    private WrapperSchemes() {}
}
