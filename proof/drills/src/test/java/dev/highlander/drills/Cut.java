package dev.highlander.drills;

/** The place and the kind of a cut by a {@link Relay}. */
record Cut(Point point, Kind kind) {
    /** The moment before or after the first message of that name. After a request means that its reply is lost. */
    record Point(boolean after, String message) {
        @Override
        public String toString() {
            return (after ? "after" : "before") + " [" + message + "]";
        }
    }

    enum Kind {
        /** Both sides get a reset. The node may connect again at once. */
        RESET,
        /** Nothing passes on this connection any more, and neither side is told. The node may connect again. */
        SILENCE,
        /** The same for all connections of the node, also for new ones. */
        PARTITION
    }

    @Override
    public String toString() {
        return kind + " " + point;
    }
}
