package dev.highlander.twins;

/** The same application without Highlander, on its latest release, and on this version. */
enum Twin {
    PLAIN,
    RELEASED,
    CURRENT
}
