package dev.highlander.spring;

import org.jspecify.annotations.Nullable;

/**
 * What the endpoint tells of one singleton.
 *
 * @param key what must be unique
 * @param child the id of what runs
 * @param here whether it runs on this instance
 * @param state its state on this instance
 * @param why in a sentence, why it does not run here, or since when it does
 * @param token the fencing token of the term on this instance
 * @param since when that term began
 * @param holder who holds the key: this instance or another; null if nobody does, or if that is not known
 * @param last what became of it last on this instance
 */
public record SingletonReport(
        String key,
        String child,
        boolean here,
        String state,
        String why,
        @Nullable Long token,
        @Nullable String since,
        @Nullable HolderReport holder,
        @Nullable TransitionReport last) {

    /**
     * Who holds a key.
     *
     * @param node the holder's name
     * @param address from where it is connected, if it is another instance and that is known
     * @param token of its term, if that is known
     * @param since when its term began, if that is known
     */
    public record HolderReport(
            String node,
            @Nullable String address,
            @Nullable Long token,
            @Nullable String since) {}

    /**
     * A step from one state to another.
     *
     * @param from the state left
     * @param to the state entered
     * @param reason why
     * @param at when
     * @param cause what went wrong, if something did
     */
    public record TransitionReport(
            String from,
            String to,
            String reason,
            String at,
            @Nullable String cause) {}
}
