package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import dev.highlander.cluster.internal.protocol.ClusterProtocol;
import dev.highlander.cluster.internal.protocol.ClusterSettings;
import dev.highlander.cluster.internal.protocol.PreviousTokens;
import dev.highlander.cluster.internal.protocol.Problems;
import dev.highlander.lock.Check;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Holder;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LookAlikes;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.lock.Subscription;
import dev.highlander.time.Time;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lock service that needs no server. The nodes find each other, and one of them grants the keys.
 *
 * <p>While all nodes can reach each other, one copy runs. Without a {@linkplain ClusterBuilder#quorum quorum}, each side of a
 * split runs a copy. When the network heals, the older copy continues. The other one is stopped with
 * {@link dev.highlander.lock.Loss#CONFLICT} and waits for the key again.
 *
 * <p>With a quorum, only the side that has the quorum runs a copy. Two copies never run at once if
 *
 * <ul>
 *   <li>there are always fewer than twice as many members as the quorum,
 *   <li>clock rates are within 10 % of each other,
 *   <li>the machine's clocks notice every pause,
 *   <li>a child whose key is lost ends within 0.3 of the lease, or its JVM halts.
 * </ul>
 *
 * <p>Tokens then rise with each term, provided that wall clocks differ by less than a lease.
 */
public final class ClusterLocks implements Locks {
    private final Node node;
    private final String cluster;
    private final Namespace namespace;
    private final ClusterBounds bounds;
    private final Time time;
    private final String where;
    private final @Nullable KeyDirectory directory;
    private final ClusterSession session;
    private final LookAlikes lookAlikes = new LookAlikes();
    private volatile boolean closed;

    ClusterLocks(
            Node node,
            String cluster,
            Namespace namespace,
            ClusterBounds bounds,
            ConflictResolver resolver,
            Time time,
            String where,
            @Nullable String peers,
            boolean named,
            boolean ownsChannel,
            @Nullable KeyDirectory directory,
            ClusterSession.Links links) {
        this.node = node;
        this.cluster = cluster;
        this.namespace = namespace;
        this.bounds = bounds;
        this.time = time;
        this.where = where;
        this.directory = directory;
        ClusterSettings settings = bounds.settings();
        Who who = new Who(node.name(), node.run(), settings.lease().length().toMillis(), settings.quorum());
        PreviousTokens previousTokens = new PreviousTokens(settings.hasQuorum(), ownsChannel);
        this.session = new ClusterSession(
                settings,
                namespace,
                time,
                new ClusterProtocol(settings, who, resolver, time.nanos(), named, previousTokens),
                links,
                node.name(),
                where,
                peers);
    }

    /**
     * Joins the cluster of that name on this machine, with default settings. Nodes on other machines are not found. Returns
     * at once, before any other node is found.
     */
    public static ClusterLocks join(String cluster) {
        return builder().join(cluster);
    }

    /** Returns a builder for all other settings. */
    public static ClusterBuilder builder() {
        return new ClusterBuilder();
    }

    @Override
    public Claim claim(Key key, Claimant claimant) {
        return lookAlikes.claim(key, claimant, this::claimAsWritten);
    }

    private Claim claimAsWritten(Key key, Claimant claimant) {
        if (closed) {
            throw new IllegalStateException("These locks are closed. Open new ones to claim " + key + ".");
        }
        return session.claim(key, claimant);
    }

    @Override
    public CompletionStage<Optional<Holder>> holder(Key key) {
        return LookAlikes.holder(key, session::holder);
    }

    @Override
    public Guarantee guarantee() {
        return bounds.guarantee();
    }

    @Override
    public Condition condition() {
        return session.conditions.present();
    }

    @Override
    public Subscription listen(Consumer<Condition> listener) {
        return session.conditions.listen(listener);
    }

    @Override
    public Subscription listenToChecks(Consumer<Check> listener) {
        return session.checks.listen(listener);
    }

    /**
     * Tells {@code listener} of each overlap in which this node took part, when the loser has stopped. The listener runs on
     * the lock service's thread, so it has to return at once.
     *
     * @return ends the subscription when closed
     */
    public Subscription listenToOverlaps(Consumer<Overlap> listener) {
        return session.overlaps.listen(listener);
    }

    /** The number of members that this node sees, itself included; zero before it has joined. */
    public int members() {
        return session.members();
    }

    /** Tells {@code listener} the number of members of each new view. */
    Subscription listenToMembers(Consumer<Integer> listener) {
        return session.memberships.listen(listener);
    }

    /** {@inheritDoc} Members that run a version without this feature receive no messages. */
    @Override
    public Optional<Messages> messages() {
        return Optional.of(session.messages);
    }

    /** Returns no store. Members tell each other what has run, so records last while one member runs. */
    @Override
    public JobRecords jobRecords() {
        return new ScopedRecords(JobRecords.none(Problems.jobsNotStored()), cluster, namespace);
    }

    /** Returns nothing on a {@linkplain ClusterBuilder#on channel of your own}. */
    @Override
    public Optional<KeyDirectory> keyDirectory() {
        return Optional.ofNullable(directory);
    }

    @Override
    public Node node() {
        return node;
    }

    @Override
    public Time time() {
        return time;
    }

    public Namespace namespace() {
        return namespace;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Waits until the cluster has been left, but no longer than a lease: other nodes then treat this one as gone anyway.
     */
    @Override
    public void close() {
        closed = true;
        lookAlikes.close();
        session.close();
    }

    @Override
    public String toString() {
        return "locks of a cluster, " + where + ", namespace " + namespace.name();
    }
}
