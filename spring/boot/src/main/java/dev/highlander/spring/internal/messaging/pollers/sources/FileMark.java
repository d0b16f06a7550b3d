package dev.highlander.spring.internal.messaging.pollers.sources;

/**
 * An entry in a source's filters, which says that they have seen a file.
 *
 * @param mayBlock whether the removal may wait for a store or a server
 */
public record FileMark(String file, boolean mayBlock, Runnable removal) {}
