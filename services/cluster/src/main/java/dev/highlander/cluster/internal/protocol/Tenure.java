package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Rival;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Term;
import dev.highlander.spi.Moment;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** This node's record of one term, from the grant to the release. */
final class Tenure {
    final long id;
    final long claim;
    final ClusterKey key;
    final long token;
    /** The time of the grant, in microseconds since 1970. */
    final long sinceMicros;

    Stage stage = Stage.STARTING;
    /** The latest view in which the coordinator granted or confirmed this term. */
    ViewId confirmedIn;
    /** The first beat that was sent after the grant or confirmation in {@link #confirmedIn}. */
    long firstBeat;
    /** The moment from which the lease counts; null until a child may start. */
    @Nullable
    Moment leaseFrom;
    /** The term that continues after a conflict. */
    Optional<Rival> winner = Optional.empty();

    Tenure(long id, long claim, Term term, long sinceMicros, ViewId confirmedIn, long firstBeat) {
        this.id = id;
        this.claim = claim;
        this.key = term.key();
        this.token = term.token();
        this.sinceMicros = sinceMicros;
        this.confirmedIn = confirmedIn;
        this.firstBeat = firstBeat;
    }

    Term term() {
        return new Term(key, token);
    }

    ReportedTerm as(Stage reported) {
        return new ReportedTerm(key, token, sinceMicros, reported);
    }
}
