package dev.highlander.cli.guard;

import java.io.IOException;

/** Gives each start of a command its guard. */
interface GuardSupply {
    Guard next() throws IOException, InterruptedException;

    /** The guard for a run that has reserved its key. */
    default Guard nextForReserved() throws IOException, InterruptedException {
        return next();
    }

    Enclosures enclosures();
}
