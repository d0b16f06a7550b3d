package dev.highlander.explore;

import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** Chooses the seeds that a simulation runs. */
public final class Seeds {
    private static final long SEARCHED = 10_000;

    private Seeds() {}

    /** Returns how many seeds this build runs. Without a profile, that is a tenth of {@code thorough}. */
    public static int count(int thorough, int drills) {
        if ("long".equals(System.getProperty("highlander.drills"))) {
            return drills;
        }
        return Boolean.getBoolean("highlander.thorough") ? thorough : thorough / 10;
    }

    /** Returns a seed that finds a mistake. Searches the others if a change to the code has made {@code known} miss it. */
    public static OptionalLong find(long known, LongPredicate finds) {
        return finds.test(known)
                ? OptionalLong.of(known)
                : LongStream.range(0, SEARCHED).filter(finds).findFirst();
    }
}
