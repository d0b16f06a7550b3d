package dev.highlander.jdbc.twin;

import java.util.Set;
import java.util.function.Consumer;

/**
 * What an application does with one borrowed connection, before it closes that.
 *
 * @param parameters further parameters of the URL
 */
record Use(
        String name, Set<Server> servers, Consumer<Borrower> script, String parameters, boolean runsOnVirtualThreads) {
    Use withParameters(String more) {
        return new Use(name, servers, script, more, runsOnVirtualThreads);
    }

    Use onlyOnPlatformThreads() {
        return new Use(name, servers, script, parameters, false);
    }
}
