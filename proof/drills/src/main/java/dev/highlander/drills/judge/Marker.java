package dev.highlander.drills.judge;

import dev.highlander.drills.fault.Fault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * What was done to a process, noted by whoever did it.
 *
 * @param at when, by {@link MachineClock}
 * @param what what
 * @param process to which
 * @param fault as part of which fault
 */
public record Marker(long at, What what, String process, Fault fault) {
    /** Adds it to the log of faults there. */
    public void appendTo(Path directory) {
        try {
            Files.writeString(
                    directory.resolve("faults.log"),
                    at + " " + what + " " + process + " " + fault.name() + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What was done. */
    public enum What {
        /** The fault begins; noted before anything is done. */
        FAULT,
        /** The process does not run any more; noted after it was stopped. */
        FROZEN,
        /** It may run again; noted before it is resumed. */
        RESUMED,
        /** Its connection passes again; noted before it does. */
        HEALED,
        /** The process is dead; noted after its end was seen. */
        DEAD
    }
}
