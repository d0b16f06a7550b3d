package dev.highlander.cli;

import dev.highlander.cli.log.LogSetup;
import dev.highlander.cli.log.Logging;
import java.nio.file.Path;

/** The entry point of the command. */
public final class Main {
    /** The default configuration file of this machine. */
    private static final Path CONFIG = Path.of("/etc/highlander/config");

    private Main() {}

    public static void main(String[] args) {
        Logging.keepZone();
        Cli cli = new Cli(System.getenv(), System.out, System.err, CONFIG);
        int status = MisreadWords.find(System.getenv(), args)
                .map(why -> cli.refuse(why, args))
                .orElseGet(() -> cli.run(args));
        System.out.flush(); // Standard error is not flushed: it has no buffer, and a blocked writer may hold its lock.
        LogSetup.end();
        System.exit(status);
    }
}
