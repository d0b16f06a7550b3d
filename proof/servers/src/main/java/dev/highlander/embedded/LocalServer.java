package dev.highlander.embedded;

import java.nio.file.Path;

/** A database server on this machine. Tests may kill it and replace its data. */
public interface LocalServer extends AutoCloseable {
    /** The same for the whole life of this object. */
    int port();

    /** The URL of its database by way of another port. */
    String url(int at);

    /** Its process, which is another after each start. */
    long pid();

    Path dataDirectory();

    /** Ends the server by SIGKILL. */
    void crash();

    /** Starts the stopped or crashed server on the same port and data, and returns when it accepts connections. */
    void startAgain();

    @Override
    void close();
}
