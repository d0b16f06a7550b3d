package dev.highlander.jdbc.internal.loan;

/**
 * A data source says that it {@linkplain java.sql.Wrapper#isWrapperFor wraps} this type if a singleton waits for its connections in a
 * {@link DetachedCall}. Wrappers pass that question on, so it works through any of them.
 */
public interface Detaching {}
