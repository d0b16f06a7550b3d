package dev.highlander.twins;

/** One fault in one setup. */
record Scenario(Setup setup, Fault fault, Crew crew) {
    @Override
    public String toString() {
        return Names.of(setup) + "/" + Names.of(fault) + (crew == Crew.ALL ? "" : "-only-" + Names.of(crew));
    }
}
