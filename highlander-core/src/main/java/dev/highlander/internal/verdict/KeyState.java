package dev.highlander.internal.verdict;

/** The state of a key or a job. The names are the values in the JSON output, and docs/reference/status.md explains them. */
public enum KeyState {
    RUNNING,
    IDLE,
    HELD,
    SILENT,
    PAUSED,
    WANTED,
    FAILING,
    ENDED,
    UNFIT,
    MISSING,
    GONE,
    /** The last run has failed. Only a job has this state. */
    FAILED
}
