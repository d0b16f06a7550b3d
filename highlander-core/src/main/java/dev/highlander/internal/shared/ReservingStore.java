package dev.highlander.internal.shared;

/** A store whose nodes have a {@link ReservationShelf}. Stores of third parties have none, because they may lose any record at any time. */
public interface ReservingStore {
    /** Whether the server is known to keep its records through a restart, and when its memory is full. Returns at once. */
    boolean keepsRecords();

    /** See {@link LockScope#place}. */
    String place();

    /** Names the server's process, if a copy of the server keeps the births of its records. Empty otherwise, or if unknown. Returns at once. */
    default String process() {
        return "";
    }
}
