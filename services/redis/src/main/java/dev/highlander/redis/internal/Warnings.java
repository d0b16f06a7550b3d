package dev.highlander.redis.internal;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.time.Time;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The things that an operator should know about a server that works. A recent loss comes first. */
final class Warnings {
    /** A loss is reported for this long, so that monitoring sees it. */
    private static final long LOSS_SECONDS = 300;

    private static final long INSPECT_AGAIN_NANOS = 60_000_000_000L;

    private final RedisUrl url;
    private final Time time;
    private String generation = "";
    private Optional<Problem> loss = Optional.empty();
    private long lossUntil;
    /** When each shelf that this node uses is inspected next. */
    private final Map<String, Long> inspectAt = new HashMap<>();

    private final Map<String, String> lostAt = new HashMap<>();
    private long shelfLossUntil = Long.MIN_VALUE;
    private Optional<Problem> eviction = Optional.empty();
    private boolean keepsRecords;
    private long losses;

    Warnings(RedisUrl url, Time time) {
        this.url = url;
        this.time = time;
    }

    /** Notes the answer that names a generation, and its cause and age. */
    synchronized void proved(Reply reply) {
        String cause = reply.text(2);
        // An empty server is new, unless this node has seen locks there.
        if (!reply.text(1).equals(generation) && !(generation.isEmpty() && cause.equals("empty"))) {
            loss = Optional.of(cause.equals("replica") ? replicaAttached() : writesLost());
            lossUntil = time.nanos() + TimeUnit.SECONDS.toNanos(LOSS_SECONDS - Long.parseLong(reply.text(3)));
        }
        if (!reply.text(1).equals(generation)) {
            losses++;
        }
        generation = reply.text(1);
        inspectAt.replaceAll((_, _) -> time.nanos());
    }

    /** Returns the shelves to inspect before a request to {@code shelf}. */
    synchronized List<String> toInspect(String shelf) {
        long now = time.nanos();
        inspectAt.putIfAbsent(shelf, now);
        return inspectAt.entrySet().stream()
                .filter(next -> next.getValue() <= now)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Notes when the shelf last vanished. After a new loss, the next request inspects it, because the policy may have changed. */
    synchronized void lastLoss(String shelf, String at) {
        if (!at.equals(lostAt.getOrDefault(shelf, "0"))) {
            losses++;
            lostAt.put(shelf, at);
            inspectAt.put(shelf, time.nanos());
        }
    }

    /** Notes the server's policy and limit of memory, and how many seconds ago a node found that the shelf had vanished. */
    synchronized void inspected(String shelf, Reply reply) {
        inspectAt.put(shelf, time.nanos() + INSPECT_AGAIN_NANOS);
        long left = LOSS_SECONDS - Long.parseLong(reply.text(3));
        shelfLossUntil = Math.max(shelfLossUntil, time.nanos() + TimeUnit.SECONDS.toNanos(left));
        boolean neverEvicts = reply.text(1).matches("noeviction|volatile-.*")
                || (!reply.text(1).isEmpty() && reply.text(2).equals("0"));
        boolean hasAppendOnlyFile = reply.text(4).equals("1");
        keepsRecords = neverEvicts && (hasAppendOnlyFile || url.servers > 1);
        eviction = Optional.of(reply.text(1))
                .filter(policy ->
                        policy.startsWith("allkeys-") && !reply.text(2).equals("0"))
                .map(policy -> new Problem(
                        "EVICTION",
                        url + " has maxmemory-policy " + policy
                                + ", so it may evict Highlander's records. Pauses and the saved state of jobs would then be lost.",
                        "Set the policy to noeviction or a volatile one, or use another server."));
    }

    /** Counts the generations, and the times that a shelf has vanished. */
    synchronized long losses() {
        return losses;
    }

    /** False until the first inspection, and for a server that hides its settings. */
    synchronized boolean keepsRecords() {
        return keepsRecords;
    }

    private Problem writesLost() {
        return new Problem(
                "RECORDS_MAY_BE_OLD",
                url + " has restarted, failed over or lost its keys."
                        + " Records of jobs may be old or missing, so a recent tick may run again. A pause or drain is lost"
                        + " unless a running node knows it.",
                "Check them with 'highlander status'. A single server keeps them across restarts if it has appendonly yes and appendfsync always.");
    }

    private Problem replicaAttached() {
        return new Problem(
                "REPLICA_ATTACHED",
                "A replica has attached to " + url
                        + ", or CONFIG RESETSTAT has reset its count of replicas."
                        + " Highlander writes its locks again, because this could mean a failover.",
                "If this repeats, find out why a replica loses its connection, or who resets the statistics.");
    }

    private Optional<Problem> shelfLost() {
        return time.nanos() >= shelfLossUntil
                ? Optional.empty()
                : Optional.of(new Problem(
                        "RECORDS_LOST",
                        url + " has evicted or deleted this namespace's pauses and drains, or its records of jobs."
                                + " A recent scheduled run may be repeated, and a pause or drain is lost unless a running node knows it.",
                        "Check them with 'highlander status', and check the server's maxmemory-policy."));
    }

    synchronized List<Problem> present() {
        return Stream.of(loss.filter(_ -> time.nanos() < lossUntil), shelfLost(), unstated(), eviction)
                .flatMap(Optional::stream)
                .toList();
    }

    /** Waits for the first connection, because a server with replicas is refused instead. */
    private Optional<Problem> unstated() {
        return url.servers > 0 || generation.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Problem(
                                "SERVERS_NOT_STATED",
                                "Two copies can run after a failover of " + url
                                        + ", because its number of servers is not stated.",
                                "Set servers=1 if it never has a replica, or else count the primary and its replicas, as in servers=3."));
    }
}
