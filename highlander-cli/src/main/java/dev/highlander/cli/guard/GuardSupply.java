package dev.highlander.cli.guard;

import java.io.IOException;

/** Gives each start of a command its guard. */
interface GuardSupply {
    Guard next() throws IOException, InterruptedException;

    Enclosures enclosures();
}
