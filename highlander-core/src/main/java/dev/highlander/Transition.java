package dev.highlander;

import dev.highlander.lock.Key;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A singleton's step from one state to another on one node.
 *
 * @param key the key of the singleton
 * @param child the id of the child
 * @param node the name of the node
 * @param from the state left
 * @param to the state entered
 * @param reason the reason for the step
 * @param token the term's fencing token, once it is known
 * @param at the time of the step, by the wall clock
 * @param cause the error, if something went wrong
 */
public record Transition(
        Key key,
        String child,
        String node,
        State from,
        State to,
        Reason reason,
        OptionalLong token,
        Instant at,
        Optional<Throwable> cause) {

    @Override
    public String toString() {
        return "singleton " + key + " on " + node + ": " + from + " -> " + to + ", " + reason
                + (token.isPresent() ? ", term " + token.getAsLong() : "")
                + cause.map(c -> ", child " + child + ": " + c).orElse("");
    }
}
