package dev.highlander.billing;

/** The ways in which the drill keeps two instances from billing at once. */
enum Contender {
    /** Highlander without any setting for its fence. */
    DEFAULTS,
    UNFENCED,
    SHEDLOCK
}
