package dev.highlander.internal.location;

import dev.highlander.Location;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import java.net.URI;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** A {@link Location} that a node or the lock service has reported. */
public record ReportedLocation(
        Key key,
        boolean isKnown,
        Optional<String> node,
        boolean isRunning,
        Optional<URI> address,
        OptionalLong token,
        Optional<Instant> since)
        implements Location {

    /** Returns the location of a key that {@code node} has. */
    public static ReportedLocation at(
            Key key,
            String node,
            boolean isRunning,
            Optional<URI> address,
            OptionalLong token,
            Optional<Instant> since) {
        return new ReportedLocation(key, true, Optional.of(node), isRunning, address, token, since);
    }

    /** The answer of the lock service. {@code holder} is empty if nobody has the key. */
    static ReportedLocation of(Key key, Optional<Holder> holder) {
        return new ReportedLocation(
                key,
                true,
                holder.map(Holder::node),
                false,
                Optional.empty(),
                holder.map(Holder::token).orElse(OptionalLong.empty()),
                holder.flatMap(Holder::since));
    }

    static ReportedLocation unknown(Key key) {
        return new ReportedLocation(
                key, false, Optional.empty(), false, Optional.empty(), OptionalLong.empty(), Optional.empty());
    }

    /** Whether both reports may concern the same term. A report may lack the token. */
    boolean mayBeTermOf(ReportedLocation other) {
        return node.equals(other.node)
                && (token.isEmpty() || other.token.isEmpty() || token.getAsLong() == other.token.getAsLong());
    }

    @Override
    public String toString() {
        if (!isKnown) {
            return key + " has no known location";
        }
        return key
                + node.map(name -> (isRunning ? " runs on " : " is held by ") + name)
                        .orElse(" is free")
                + address.map(where -> " at " + where).orElse("");
    }
}
