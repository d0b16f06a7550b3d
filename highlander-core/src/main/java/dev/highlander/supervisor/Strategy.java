package dev.highlander.supervisor;

/** The children that are restarted together with one that has ended by itself. */
enum Strategy {
    /** No other child. */
    ONE_FOR_ONE,
    /** All other children. */
    ONE_FOR_ALL,
    /** The children that were started after it. */
    REST_FOR_ONE
}
