package dev.highlander.spring;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoint's report on one singleton.
 *
 * @param key its key
 * @param child the id of its child
 * @param here whether it runs on this instance
 * @param state its state on this instance
 * @param why a sentence that says why it does not run here, or since when it does
 * @param token the fencing token of the term on this instance
 * @param since when that term began
 * @param holder the instance that holds the key, which may be this one. Null if the key is free or its holder is unknown
 * @param last its latest transition on this instance
 * @param jobs its jobs, if it runs on a schedule
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record SingletonReport(
        String key,
        String child,
        boolean here,
        String state,
        String why,
        @Nullable Long token,
        @Nullable String since,
        @Nullable HolderReport holder,
        @Nullable TransitionReport last,
        List<JobReport> jobs) {
    /** A report without jobs. */
    public SingletonReport(
            String key,
            String child,
            boolean here,
            String state,
            String why,
            @Nullable Long token,
            @Nullable String since,
            @Nullable HolderReport holder,
            @Nullable TransitionReport last) {
        this(key, child, here, state, why, token, since, holder, last, List.of());
    }

    /**
     * The holder of a key.
     *
     * @param node the holder's name
     * @param address the URL that the holder publishes, such as its {@code highlander.address}. Otherwise the address that another
     *     instance connects from, if that is known
     * @param token the token of its term, if it is known
     * @param since when its term began, if that is known
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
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
     * @param reason the reason for the step
     * @param at the time of the step
     * @param cause the class of the failure, if there was one. Its message is left out, because it may hold secrets
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record TransitionReport(
            String from,
            String to,
            String reason,
            String at,
            @Nullable String cause) {}
}
