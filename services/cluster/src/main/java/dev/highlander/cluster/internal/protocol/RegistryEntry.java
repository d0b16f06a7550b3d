package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.internal.protocol.ClusterMessage.Revoked;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Rival;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Term;
import dev.highlander.lock.Loss;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One key in the registry. After a split, several members may hold it. */
final class RegistryEntry {
    enum Standing {
        /** The holder has not reported this term as running yet. */
        GRANTED,
        CONFIRMED,
        /** The member has lost the key, but its child may still run. */
        ENDING
    }

    /** The term of one member. */
    static final class Occupant {
        final Peer peer;
        final long token;
        /**
         * The time of the grant, in microseconds since 1970. It is by the coordinator's wall clock for a grant of this view,
         * and otherwise by the member's.
         */
        final long sinceMicros;
        /** The number of the message that granted the term; zero if that was in another view. */
        final long grant;

        Standing standing;
        /** The revocation that was sent, to be repeated if it got lost. */
        @Nullable
        Revoked revoked;

        Occupant(Peer peer, long token, long sinceMicros, long grant, Standing standing) {
            this.peer = peer;
            this.token = token;
            this.sinceMicros = sinceMicros;
            this.grant = grant;
            this.standing = standing;
        }

        Term term(ClusterKey key) {
            return new Term(key, token);
        }

        Revoked revoke(ClusterKey key, Loss why, Optional<Rival> winner) {
            standing = Standing.ENDING;
            Revoked revocation = new Revoked(key, token, why, winner);
            revoked = revocation;
            return revocation;
        }
    }

    /** The members that wait for the key, in the order in which they get it. */
    final LinkedHashSet<Peer> queue = new LinkedHashSet<>();

    final LinkedHashMap<Peer, Occupant> occupants = new LinkedHashMap<>();

    List<Occupant> holders() {
        return occupants.values().stream()
                .filter(occupant -> occupant.standing != Standing.ENDING)
                .toList();
    }

    boolean isEmpty() {
        return queue.isEmpty() && occupants.isEmpty();
    }
}
