package dev.highlander.embedded;

/** Decides whether the SQL servers wait for the disk. */
final class Durability {
    /**
     * False in the regular build, whose tests kill processes but not the machine, and where a busy disk would stall commits for
     * longer than a lease. True in benchmarks and long drills, whose figures must include the disk.
     */
    static final boolean FSYNC = !"short".equals(System.getProperty("highlander.drills"));

    private Durability() {}
}
