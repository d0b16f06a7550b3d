package dev.highlander.embedded;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Three {@linkplain RedisServer servers} and three Sentinels. Each server announces the port of a proxy, so that it can be cut off. */
public final class SentinelGroup implements AutoCloseable {
    /** The name by which the Sentinels know the primary. */
    public static final String MASTER = "main";

    private static final int SIZE = 3;
    private static final String SOON_MILLIS = "3000";
    private static final String NEVER_MILLIS = "3600000";

    private final List<RedisServer> servers = new ArrayList<>();
    private final List<RedisServer> sentinels = new ArrayList<>();
    private final Map<Integer, RedisWire> wires = new HashMap<>();
    private final Map<Integer, Integer> announced = new HashMap<>();

    private SentinelGroup() {}

    /** Starts a group with proxies of its own. It keeps its primary until {@link #cutOff}, even if a busy machine stalls that server. */
    public static SentinelGroup start() {
        return start(null, NEVER_MILLIS);
    }

    /** Starts a group that has no proxies and never fails over. {@code settings} are further lines of each server's configuration. */
    public static SentinelGroup startSteady(String... settings) {
        return start(IntUnaryOperator.identity(), NEVER_MILLIS, settings);
    }

    /**
     * Starts a group with the caller's proxies, whose Sentinels give up a primary after 3 s. {@code proxy} is called once for each
     * server, with its real port. {@code settings} are further lines of each server's configuration.
     */
    public static SentinelGroup start(IntUnaryOperator proxy, List<String> settings) {
        return start(proxy, SOON_MILLIS, settings.toArray(String[]::new));
    }

    private static SentinelGroup start(@Nullable IntUnaryOperator proxy, String downAfterMillis, String... settings) {
        SentinelGroup group = new SentinelGroup();
        try {
            group.startServers(
                    proxy != null
                            ? proxy
                            : port -> group.wires
                                    .computeIfAbsent(port, RedisWire::new)
                                    .port(),
                    settings);
            group.startSentinels(downAfterMillis);
            return group;
        } catch (RuntimeException e) {
            group.close();
            throw e;
        }
    }

    private void startServers(IntUnaryOperator proxy, String... further) {
        for (int i = 0; i < SIZE; i++) {
            int port = Ports.take();
            announced.put(port, proxy.applyAsInt(port));
            List<String> settings = List.of(
                    "bind-source-addr " + RedisWire.PEERS,
                    "protected-mode no",
                    "replica-announce-ip 127.0.0.1",
                    "replica-announce-port " + announced.get(port),
                    i == 0 ? "" : "replicaof 127.0.0.1 " + announcedPort(servers.get(0)),
                    String.join("\n", further));
            servers.add(new RedisServer(port, false, settings));
        }
        awaitReplicas(servers.get(0));
    }

    private void startSentinels(String downAfterMillis) {
        List<String> settings = List.of(
                "bind-source-addr " + RedisWire.PEERS,
                "protected-mode no",
                "sentinel announce-ip 127.0.0.1",
                "sentinel monitor " + MASTER + " 127.0.0.1 " + announcedPort(servers.get(0)) + " 2",
                "sentinel down-after-milliseconds " + MASTER + " " + downAfterMillis,
                "sentinel failover-timeout " + MASTER + " 6000");
        for (int i = 0; i < SIZE; i++) {
            sentinels.add(new RedisServer(Ports.take(), true, settings));
        }
        for (RedisServer sentinel : sentinels) {
            // A Sentinel that stalls for 2 s enters its TILT mode, in which it begins no failover for 30 s.
            sentinel.command("SENTINEL", "DEBUG", "tilt-trigger", NEVER_MILLIS);
            sentinel.await("find the others", () -> sentinel.info("master0").endsWith("slaves=2,sentinels=3"));
        }
    }

    private static void awaitReplicas(RedisServer primary) {
        primary.await("have two replicas", () -> hasReplicas(primary));
    }

    private static boolean hasReplicas(RedisServer primary) {
        return primary.info("slave0").contains("state=online")
                && primary.info("slave1").contains("state=online");
    }

    public List<RedisServer> servers() {
        return List.copyOf(servers);
    }

    public List<RedisServer> sentinels() {
        return List.copyOf(sentinels);
    }

    /** The port that the Sentinels name for a server. */
    public int announcedPort(RedisServer server) {
        return Objects.requireNonNull(announced.get(server.port()));
    }

    public String url() {
        return url(sentinels.stream().map(RedisServer::port).toList());
    }

    /** The URL by way of other ports of the Sentinels. */
    public String url(List<Integer> ports) {
        return ports.stream()
                .map(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(",", "redis-sentinel://", "?master=" + MASTER + "&servers=" + SIZE));
    }

    /** The server that most Sentinels name. */
    public RedisServer primary() {
        return named().orElseThrow(() -> new IllegalStateException("No two Sentinels name the same primary."));
    }

    private Optional<RedisServer> named() {
        List<String> answers = sentinels.stream().map(SentinelGroup::answerOf).toList();
        return servers.stream()
                .filter(server -> answers.stream()
                                .filter(answer -> answer.endsWith("\n" + announcedPort(server)))
                                .count()
                        > SIZE / 2)
                .findFirst();
    }

    private static String answerOf(RedisServer sentinel) {
        try {
            return sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER);
        } catch (UncheckedIOException _) {
            return "";
        }
    }

    /** Waits until the Sentinels name another primary than {@code old}, and returns it. */
    public RedisServer awaitFailover(RedisServer old) {
        sentinels
                .get(0)
                .await(
                        "fail over",
                        () -> named().filter(now -> !now.equals(old)).isPresent());
        return primary();
    }

    /** Waits until one other server follows the primary, so that a majority acknowledges writes. */
    public void awaitMajority() {
        RedisServer primary = primary();
        primary.await(
                "have a replica", () -> primary.command("INFO", "replication").contains("state=online"));
    }

    /** Waits until both other servers follow the primary. */
    public void awaitWhole() {
        sentinels
                .get(0)
                .await(
                        "see the group whole",
                        () -> named().filter(SentinelGroup::hasReplicas).isPresent());
    }

    /** Cuts a primary off from its replicas and the Sentinels. Clients still reach it. Needs the group's own proxies. */
    public void cutOff(RedisServer primary) {
        Objects.requireNonNull(wires.get(primary.port())).silence(true);
        sentinels.forEach(each -> each.command("SENTINEL", "SET", MASTER, "down-after-milliseconds", SOON_MILLIS));
    }

    public void heal() {
        wires.values().forEach(RedisWire::heal);
    }

    @Override
    public void close() {
        sentinels.forEach(RedisServer::close);
        servers.forEach(RedisServer::close);
        wires.values().forEach(RedisWire::close);
    }
}
