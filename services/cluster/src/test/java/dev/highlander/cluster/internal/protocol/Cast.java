package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.Wire;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Term;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Members, keys and settings for tests that step a machine by hand. */
public final class Cast {
    public static final Peer A = new Peer(1, 1);
    static final Peer B = new Peer(2, 2);
    static final Peer C = new Peer(3, 3);
    public static final ClusterKey KEY = key("key");
    public static final ClusterKey OTHER = key("other");
    static final Lease LEASE = Lease.of(Duration.ofSeconds(10));
    static final long SECOND = 1_000_000_000L;
    public static final ClusterSettings SETTINGS = new ClusterSettings(LEASE, 0, 2 * SECOND);
    static final ClusterSettings TWO_OF_THREE = new ClusterSettings(LEASE, 2, 2 * SECOND);

    private Cast() {}

    public static ClusterKey key(String text) {
        return ClusterKey.of(Key.of(text), Namespace.DEFAULT);
    }

    public static ClusterView view(long number, Peer... members) {
        return new ClusterView(new ViewId(number, members[0]), List.of(members));
    }

    public static Who who(Peer peer, ClusterSettings settings) {
        return new Who(
                "node-" + peer.high(),
                new UUID(peer.high(), peer.low()),
                settings.lease().length().toMillis(),
                settings.quorum());
    }

    static Moment at(double seconds) {
        long nanos = (long) (seconds * SECOND);
        return new Moment(nanos, 0, 1_000_000_000L + nanos / 1000);
    }

    public static ReportedTerm held(ClusterKey key, long token, Stage stage) {
        return new ReportedTerm(key, token, token, stage);
    }

    public static Term term(ClusterKey key, long token) {
        return new Term(key, token);
    }

    /** The messages of that type to that member. */
    static <T extends ClusterMessage> List<T> sent(List<Action> out, Peer to, Class<T> kind) {
        return only(out, Action.Send.class)
                .filter(send -> send.to().equals(to) && kind.isInstance(send.message()))
                .map(send -> kind.cast(send.message()))
                .toList();
    }

    static <T extends Action> Stream<T> only(List<Action> out, Class<T> kind) {
        return out.stream().filter(kind::isInstance).map(kind::cast);
    }

    /** The messages among these actions, as they arrive after being written and read. */
    static List<Event> heard(List<Action> actions, Peer from) {
        List<Event> heard = new ArrayList<>();
        for (Action action : actions) {
            if (action instanceof Action.Send send) {
                heard.add(new Event.Heard(from, Wire.writtenAndRead(send.message())));
            }
        }
        return heard;
    }
}
