package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.SimWorld.L;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Three servers that replicate asynchronously, and the rules for Redis in {@code proof/spec/record.md}. This is a model of those rules, and
 * not the shipped store.
 */
final class SimRedis extends SimStore {
    private final List<Redis> servers = List.of(new Redis(), new Redis(), new Redis());
    /** The nodes that are cut off together with {@link #deposed}. */
    private final Set<String> stranded = new HashSet<>();

    private final Map<SimNode, Connection> connections = new HashMap<>();

    private Redis primary = servers.get(0);
    /** The old primary while a failover lasts; else null. */
    private Redis deposed;

    private static final class Redis extends Server {
        boolean isPrimary;
        /** The primary that this replica has a working link to, or null. */
        Redis follows;
        /** Stands for {@code run_id} and {@code master_replid}. */
        String id = "";
        /** How often a replica has attached. */
        int syncs;
        /** Both values as the last script saw them. The two fields are replicated with the records. */
        String stamp = "";

        String generation = "";
    }

    SimRedis(SimWorld world) {
        super(world);
        primary.isPrimary = true;
        servers.subList(1, 3).forEach(replica -> replica.follows = primary);
    }

    @Override
    Server serverOf(SimNode node) {
        return deposed != null && node != null && stranded.contains(node.name) ? deposed : primary;
    }

    @Override
    void serve(SimNode node, Request request, boolean isRead) {
        Connection connection = connections.get(node);
        if (connection == null || connection.isClosed) {
            connection = new Connection(node, (Redis) serverOf(node));
            connections.put(node, connection);
        }
        connection.add(request, isRead);
    }

    private boolean makes(Mutant mistake) {
        return world.mistakes.contains(mistake);
    }

    /** The start of each script. */
    private void forgetIfInDoubt(Redis redis) {
        String stamp = redis.id + (makes(Mutant.NO_FORGETTING_WHEN_A_REPLICA_ATTACHES) ? "" : "/" + redis.syncs);
        if (!stamp.equals(redis.stamp)) {
            redis.stamp = stamp;
            redis.generation = fresh();
            set(redis, makes(Mutant.NO_FORGETTING) ? redis.records : SimRecords.NONE);
        }
    }

    /** The one connection of a node. Requests take turns, and any failure closes it. */
    private final class Connection {
        final SimNode node;
        final Redis server;
        final Deque<Request> turns = new ArrayDeque<>();
        /** The generation that a majority has acknowledged on this connection. */
        String proved = "none";

        long lastTurn;
        boolean isClosed;

        Connection(SimNode node, Redis server) {
            this.node = node;
            this.server = server;
        }

        void add(Request request, boolean isRead) {
            if (isRead && makes(Mutant.READ_OUT_OF_TURN) && !turns.isEmpty() && server.generation.equals(proved)) {
                world.at(world.now() + 1, () -> {
                    request.execute(server);
                    request.answer();
                });
                return;
            }
            turns.add(request);
            if (turns.size() == 1) {
                sendNext();
            }
        }

        void sendNext() {
            if (isClosed || turns.isEmpty()) {
                return;
            }
            Request request = turns.element();
            long turn = ++lastTurn;
            world.at(world.now() + node.lease.replyLimit(), () -> {
                if (turn == lastTurn && !turns.isEmpty()) {
                    close();
                }
            });
            world.at(request.arrival(), () -> script(request));
        }

        /** A script may arrive long after its connection was closed. */
        void script(Request request) {
            if (!isUp() || !server.isPrimary || (server != serverOf(node) && !isClosed)) {
                close();
                return;
            }
            forgetIfInDoubt(server);
            String generation = server.generation;
            if (!generation.equals(proved) && !makes(Mutant.NO_PROOF_OF_THE_GENERATION)) {
                await(world.now() + L / 5, () -> {
                    if (!node.isDeaf()) {
                        proved = generation;
                        sendNext();
                    }
                });
            } else if (request.execute(server) && !makes(Mutant.NO_WAIT_AFTER_A_WRITE)) {
                await(world.now() + L / 5, this::answer);
            } else {
                replicate(server);
                answer();
            }
        }

        void answer() {
            if (!isClosed && !node.isDeaf()) {
                Request request = turns.remove();
                sendNext();
                request.answer();
            }
        }

        /** {@code WAIT 1}. A replica that attaches meanwhile acknowledges too. */
        void await(long limit, Runnable then) {
            world.at(world.now() + world.delay() / 4, () -> {
                if (world.happens(Fault.FAILOVER, server == deposed && world.hasFlakyConnections() ? 0.9 : 0.003)) {
                    // A new connection has written nothing, so its WAIT counts each replica that the server still
                    // lists.
                    (makes(Mutant.WAIT_ON_A_NEW_CONNECTION) ? then : (Runnable) this::close).run();
                } else if (replicate(server) || (server == primary && makes(Mutant.MORE_SERVERS_THAN_STATED))) {
                    then.run();
                } else if (world.now() < limit) {
                    world.at(world.now() + L / 25, () -> await(limit, then));
                } else if (makes(Mutant.CONNECTION_OUTLIVES_A_SHORT_WAIT) && !isClosed) {
                    turns.remove();
                    sendNext();
                } else {
                    close();
                }
            });
        }

        void close() {
            if (!isClosed) {
                isClosed = true;
                breakWatches(node, 0);
            }
        }
    }

    private boolean replicate(Redis server) {
        List<Redis> replicas =
                servers.stream().filter(each -> each.follows == server).toList();
        for (Redis replica : replicas) {
            replica.records = server.records;
            replica.stamp = server.stamp;
            replica.generation = server.generation;
        }
        return !replicas.isEmpty();
    }

    /** Cuts the primary off with some nodes. One replica is promoted, and the other one stays with the old primary for a while. */
    void failOver() {
        if (deposed != null) {
            return;
        }
        Redis old = primary;
        Redis next = servers.get((servers.indexOf(old) + 1) % 3);
        Redis third = servers.get((servers.indexOf(old) + 2) % 3);
        deposed = old;
        next.follows = null;
        stranded.clear();
        world.nodes().stream().filter(any -> world.chance(0.5)).forEach(node -> stranded.add(node.name));
        long promotion = world.now() + world.upTo(2 * L);
        long end = world.troubleFor(promotion - world.now() + world.upTo(8 * L));
        world.at(promotion, () -> {
            world.trace(() -> "a replica is promoted, and the old primary keeps " + stranded);
            next.isPrimary = true;
            next.id = fresh();
            primary = next;
            changeSides(third, next, world.chance(0.5) ? 0 : world.upTo(2 * L), end);
        });
        world.at(end, () -> {
            old.isPrimary = false;
            deposed = null;
            attach(old, next);
            attach(third, next);
        });
    }

    private void changeSides(Redis replica, Redis to, long after, long end) {
        if (world.now() + after < end) {
            world.at(world.now() + after, () -> {
                attach(replica, to);
                if (world.has(Fault.REPLICA_RETURNS)) {
                    changeSides(
                            replica,
                            to == primary ? deposed : primary,
                            world.upTo(world.chance(0.7) ? L / 3 : 3 * L),
                            end);
                }
            });
        }
    }

    private void attach(Redis replica, Redis to) {
        if (replica.follows != to) {
            to.syncs++;
            replica.follows = to;
            world.trace(() -> "a replica attaches to the " + (to == primary ? "new" : "old") + " primary");
        }
    }

    void restartFrom(SimRecords dump) {
        if (deposed == null) {
            goDown(world.upTo(L / 2));
            primary.id = fresh();
            primary.records = dump;
        }
    }
}
