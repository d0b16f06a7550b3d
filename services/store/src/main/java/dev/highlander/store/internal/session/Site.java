package dev.highlander.store.internal.session;

import dev.highlander.spi.Listen;

/**
 * The address of a node's store, and the address at which other nodes find the node.
 *
 * @param name names the store for people
 * @param server the store's URL or hosts
 */
public record Site(String name, String server, Listen listen) {}
