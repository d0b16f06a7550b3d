package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.Contender;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import dev.highlander.lock.Condition.Problem;
import java.util.List;
import java.util.stream.Collectors;

/** The problems of a cluster, as users read them. */
public final class Problems {
    public static final String WRONG_SECRET = "WRONG_SECRET";
    public static final String NO_QUORUM = "NO_QUORUM";
    public static final String NO_REGISTRY = "NO_REGISTRY";
    public static final String CANNOT_JOIN = "CANNOT_JOIN";
    public static final String LEFT = "LEFT";
    public static final String TWO_HOLDERS = "TWO_HOLDERS";
    private static final String LEASE_DIFFERS = "LEASE_DIFFERS";
    private static final String QUORUM_DIFFERS = "QUORUM_DIFFERS";

    private Problems() {}

    public static Problem noQuorum(int members, int quorum) {
        return new Problem(
                NO_QUORUM,
                "This node sees " + members + " of the " + quorum + " members that the quorum needs, itself included.",
                "Start more nodes, or find out why they do not see each other. This node keeps trying.");
    }

    static Problem tooFewAnswer(int quorum) {
        return new Problem(
                NO_QUORUM,
                "This node sees enough members, but fewer than " + quorum
                        + " of them vote on keys, so it can't take a key.",
                "Check that all nodes have the same lease and quorum, have open locks, and can reach each other.");
    }

    static Problem tooManyMembers(int members, int quorum) {
        return new Problem(
                "TOO_MANY_MEMBERS",
                "The cluster has " + members + " members, and a quorum of " + quorum + " permits at most "
                        + (2 * quorum - 1) + ". No key is granted any more.",
                "Stop a node, or restart all of them with a quorum of " + (members / 2 + 1) + ".");
    }

    static Problem noRegistry() {
        return new Problem(
                NO_REGISTRY,
                "The coordinator of this cluster, its oldest member, does not answer, so no key is granted.",
                "Find out what keeps that process busy, or restart it. If you passed your own JGroups channel, open locks on all of its members.");
    }

    static Problem settingsDiffer(Who own, Who coordinator) {
        boolean lease = own.leaseMillis() != coordinator.leaseMillis();
        return new Problem(
                lease ? LEASE_DIFFERS : QUORUM_DIFFERS,
                "The node " + coordinator.node() + ", which coordinates this cluster, has "
                        + (lease
                                ? "a lease of " + coordinator.leaseMillis() + " ms, and this node one of "
                                        + own.leaseMillis() + " ms."
                                : quorum(coordinator.quorum()) + ", and this node " + quorum(own.quorum()) + "."),
                "Give all nodes of a cluster the same " + (lease ? "lease." : "quorum."));
    }

    static boolean isAboutSettings(Problem problem) {
        return problem.code().equals(LEASE_DIFFERS) || problem.code().equals(QUORUM_DIFFERS);
    }

    private static String quorum(int quorum) {
        return quorum == 0 ? "no quorum" : "a quorum of " + quorum;
    }

    public static Problem twoHolders(ClusterKey key, List<Contender> terms) {
        return new Problem(
                TWO_HOLDERS,
                "The key " + key + " was held by "
                        + terms.stream().map(Contender::node).collect(Collectors.joining(" and "))
                        + " at once, which the quorum should have prevented. All of them are stopped.",
                "Check that there are always fewer than twice as many members as the quorum, that clocks run at the same"
                        + " rate within 10 %, and that tasks end when they are told to stop.");
    }

    public static Problem notSealed(String from) {
        return new Problem(
                WRONG_SECRET,
                "A message from " + from
                        + " is not encrypted with this cluster's name and secret, and is dropped. These two nodes can't be in"
                        + " one cluster.",
                "Give all nodes of a cluster the same name and secret, and block other programs from its port."
                        + " To change either, stop all nodes before you start any, because without a quorum a rolling change runs two copies.");
    }

    public static Problem foreignBytes(Peer from, String what) {
        return new Problem(
                "FOREIGN_MESSAGE",
                "A message from " + from + " can't be read: " + what + ".",
                "Run the same version of Highlander on all nodes, and nothing else under this cluster's name.");
    }

    public static Problem stranger(String address) {
        return new Problem(
                "STRANGER",
                "Something at " + address + " connects to this node's port and speaks another protocol.",
                "Allow only the nodes of this cluster to connect to its port.");
    }

    public static Problem secondCluster(String member) {
        return new Problem(
                "SECOND_CLUSTER",
                "The node " + member
                        + " is in another cluster of this name, and the two do not merge. Each may run a copy of the same"
                        + " singletons.",
                "Check that all nodes can connect to each other, both ways, at the addresses that they are bound to.");
    }

    public static Problem alone(String peers) {
        return new Problem(
                "ALONE",
                "This node finds no other node by " + peers
                        + ". It forms a cluster of its own, and runs all its singletons unless a quorum is set.",
                "Start the others, or check that they listen there with the same cluster name and secret. This node keeps"
                        + " searching.");
    }

    public static Problem notListed(String names, String where) {
        return new Problem(
                "NOT_LISTED",
                "This node (" + where + ") is not among the addresses of " + names
                        + ", and finds no other node. Others may start at the same moment, so no key is granted yet.",
                "Wait until the name server lists this node. A headless service of Kubernetes needs"
                        + " publishNotReadyAddresses: true. Otherwise bind to the address that the name resolves to.");
    }

    public static Problem cannotJoin(String where, String why) {
        return new Problem(
                CANNOT_JOIN,
                "This node can't join the cluster from " + where + ": " + why + ".",
                "Bind to an address of this machine, and to a port that no other process there has. If you passed your own channel, connect it first, and use each cluster name only once on it. This node tries again.");
    }

    public static Problem jobsNotStored() {
        return new Problem(
                "JOBS_NOT_STORED",
                "A peer cluster has no storage, so job records are lost when the last node stops.",
                "Keep one node running during deployments, or keep the locks in Postgres or in SQL tables.");
    }

    public static Problem left() {
        return new Problem(
                LEFT,
                "The channel to the cluster is closed.",
                "Close the locks before their channel. If the channel was not closed on purpose, connect it again, or open"
                        + " new locks on another one.");
    }

    static Problem resolverFailed(ClusterKey key, String how) {
        return new Problem(
                "RESOLVER_FAILED",
                "The conflict resolver chose no winner for the key " + key + ": " + how
                        + ". The node that has held the key longest wins.",
                "Correct the resolver. It has to return one of the terms that it is given.");
    }
}
