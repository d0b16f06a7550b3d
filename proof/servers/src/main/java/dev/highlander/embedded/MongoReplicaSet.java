package dev.highlander.embedded;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.bson.BsonTimestamp;
import org.bson.Document;

/** Three {@linkplain MongoServer servers} as a replica set. Each is known by the port of a proxy, so that it can be cut off. */
public final class MongoReplicaSet implements AutoCloseable {
    /** MongoDB's default. */
    public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    private static final int SIZE = 3;

    private final MongoNetwork network = new MongoNetwork();
    private final int socksPort = network.socksProxy();
    private final List<MongoServer> members = new ArrayList<>();
    private final List<String> hosts = new ArrayList<>();

    private MongoReplicaSet() {}

    /** Starts a set that holds no election by itself. Its primary never gives up, even if it is cut off and has a successor. */
    public static MongoReplicaSet startSteady() {
        return start(Duration.ofHours(1));
    }

    /** Starts a set whose members give up a silent primary after this time. */
    public static MongoReplicaSet start(Duration electionTimeout) {
        MongoReplicaSet set = new MongoReplicaSet();
        try {
            set.initiate(electionTimeout);
            return set;
        } catch (RuntimeException e) {
            set.close();
            throw e;
        }
    }

    private void initiate(Duration electionTimeout) {
        List<String> entries = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            members.add(MongoServer.start("--replSet=set", "--oplogSize=100"));
            hosts.add("127.0.0.1:" + network.proxyTo(members.get(i).port()));
            entries.add("{_id: %d, host: '%s'}".formatted(i, hosts.get(i)));
        }
        // By default, a new primary would wait for a silent predecessor until that one has stepped down.
        String settings =
                "{electionTimeoutMillis: %d, catchUpTimeoutMillis: 500}".formatted(electionTimeout.toMillis());
        members.get(0)
                .command("{replSetInitiate: {_id: 'set', members: %s, settings: %s}}".formatted(entries, settings));
        elect(members);
        awaitWhole();
    }

    /** The URL of {@link MongoServer#DATABASE}. It ends with an option. */
    public String url() {
        return "mongodb://" + String.join(",", hosts) + "/" + MongoServer.DATABASE + "?replicaSet=set";
    }

    /** The URL for a client whose connections all go through one port, which leads to {@link #socksPort}. */
    public String url(int at) {
        return url() + "&proxyHost=127.0.0.1&proxyPort=" + at;
    }

    /** A driver connects to the addresses that the members announce, so only a SOCKS proxy can give one client a wire of its own. */
    public int socksPort() {
        return socksPort;
    }

    /** Waits until one member is the primary and both others follow it, and returns the primary. */
    public MongoServer awaitWhole() {
        MongoServer[] primary = new MongoServer[1];
        members.get(0).await("see the set whole", () -> {
            primary[0] = awaitPrimary(members);
            Document answer = primary[0].command(
                    "{appendOplogNote: 1, data: {}, writeConcern: {w: %d, wtimeout: 2000}}".formatted(SIZE));
            return !answer.containsKey("writeConcernError");
        });
        return primary[0];
    }

    /** Starts the members that have ended by themselves again, as a service manager would. Returns why each has ended. */
    public List<String> startEnded() {
        return members.stream().flatMap(each -> each.startIfEnded().stream()).toList();
    }

    /** Lets the primary hand over, as for maintenance, and returns its successor. */
    public MongoServer stepDown(MongoServer primary) {
        primary.command("{replSetStepDown: 120, secondaryCatchUpPeriodSecs: 60}");
        MongoServer successor = awaitSuccessor(primary);
        primary.command("{replSetFreeze: 0}");
        return successor;
    }

    /** Waits until the other members have elected a primary, and returns it. */
    public MongoServer awaitSuccessor(MongoServer old) {
        return awaitPrimary(without(old));
    }

    /** Makes the other members elect a primary at once, and returns it. */
    public MongoServer electSuccessor(MongoServer old) {
        MongoServer successor = elect(without(old));
        // The third member would go on waiting for the old primary's writes, and acknowledge no new ones meanwhile.
        network.reset(link -> link.isFromMember() && link.to() == old.port());
        return successor;
    }

    private List<MongoServer> without(MongoServer member) {
        return members.stream().filter(each -> !each.equals(member)).toList();
    }

    /** Chooses the candidate with the latest write, because any other would lose. */
    private static MongoServer elect(List<MongoServer> candidates) {

        candidates.get(0).await("see an election", () -> {
            Collections.max(candidates, Comparator.comparing(MongoReplicaSet::lastWrite))
                    .command("{replSetStepUp: 1}");
            return true;
        });
        return awaitPrimary(candidates);
    }

    private static BsonTimestamp lastWrite(MongoServer member) {
        return member.command("{replSetGetStatus: 1}")
                .getEmbedded(List.of("optimes", "writtenOpTime", "ts"), new BsonTimestamp());
    }

    private static MongoServer awaitPrimary(List<MongoServer> candidates) {
        List<MongoServer> found = new ArrayList<>();
        candidates
                .get(0)
                .await(
                        "see a primary",
                        () -> found.addAll(candidates.stream()
                                .filter(MongoReplicaSet::isPrimary)
                                .toList()));
        return found.get(0);
    }

    /** Whether the member takes writes. It may not know yet that it has a successor. */
    public static boolean isPrimary(MongoServer member) {
        return member.command("{hello: 1}").getBoolean("isWritablePrimary");
    }

    /** Cuts a member off from the other members. Clients still reach all three. */
    public void cutOffFromMembers(MongoServer member) {
        cutOff(member, _ -> false);
    }

    /** Cuts a member off from the other members and from the clients of the set. */
    public void cutOffFromAll(MongoServer member) {
        split(member, _ -> false);
    }

    /** Splits the network, so that the member and some clients reach only each other. The predicate gets the port of a client's socket. */
    public void split(MongoServer member, IntPredicate isOnItsSide) {
        cutOff(member, client -> isOnItsSide.test(client.from()) != (client.to() == member.port()));
    }

    private void cutOff(MongoServer member, Predicate<MongoNetwork.Link> isSilentClient) {
        network.silence(link -> link.isFromMember()
                ? (link.from() == member.port()) != (link.to() == member.port())
                : isSilentClient.test(link));
    }

    public void heal() {
        network.silence(_ -> false);
    }

    @Override
    public void close() {
        members.forEach(MongoServer::close);
        network.close();
    }
}
