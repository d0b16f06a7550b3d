package dev.highlander.internal.lifeline;

import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Condition.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether this node reaches the listeners of its peers, and whether they reach its own. A listener can't see connections
 * that never arrive, so a node tells a silent peer through the lock service. It has no threads, no I/O and no clock. No lock
 * depends on it.
 */
final class PeerReachability {
    private static final String UNREACHED = "unreached";
    private static final String REACHED = "reached";
    /** The leases for which a peer may be silent. By then a dead holder has been replaced, and is no longer watched. */
    private static final int TIMEOUT = 3;

    private static final String REMEDY =
            "Open that port between the nodes, or set listen to an address that they reach directly.";

    private record Silence(long reportAt, boolean reported) {}

    private record Complaint(String address, long until) {}

    private final String node;
    private final long timeout;
    private final Map<Announcement, Silence> silent = new LinkedHashMap<>();
    /** The peers that do not reach this node, by their names. */
    private final Map<String, Complaint> complaints = new HashMap<>();

    PeerReachability(String node, long leaseNanos) {
        this.node = node;
        this.timeout = TIMEOUT * leaseNanos;
    }

    /** Returns the messages to send. A complaint is repeated while it holds, because it expires. */
    List<String> look(Set<Announcement> watched, Set<ProcessInstanceId> answering, long now) {
        List<String> messages = new ArrayList<>();
        silent.keySet().retainAll(watched);
        for (Announcement peer : watched) {
            if (answering.contains(peer.process())) {
                Silence over = silent.remove(peer);
                if (over != null && over.reported) {
                    messages.add(message(REACHED, peer));
                }
            } else {
                Silence silence = silent.computeIfAbsent(peer, _ -> new Silence(now + timeout, false));
                if (now >= silence.reportAt) {
                    silent.put(peer, new Silence(now + timeout, true));
                    messages.add(message(UNREACHED, peer));
                }
            }
        }
        complaints.values().removeIf(complaint -> now >= complaint.until());
        return messages;
    }

    private String message(String verdict, Announcement peer) {
        return MessageCodec.message(verdict, name(peer), node);
    }

    /** Many machines have the same loopback address, so the name includes the first digits of the run id. */
    private static String name(Announcement process) {
        return process.process().hex().substring(0, 6) + "@" + process.at();
    }

    static boolean mayConcern(String text) {
        return text.contains(REACHED + " ");
    }

    /** Reads a text of another node. {@code own} are the processes that this node announces. */
    void heard(String text, List<Announcement> own, long now) {
        for (String[] words : MessageCodec.read(text, words -> words.length < 3 ? null : words)) {
            for (Announcement process : own) {
                if (words[1].equals(name(process))) {
                    String peer = MessageCodec.fitted(words[2]);
                    if (words[0].equals(REACHED)) {
                        complaints.remove(peer);
                    } else if (words[0].equals(UNREACHED) && complaints.size() < Certificates.RUNS) {
                        complaints.put(peer, new Complaint(process.at().toString(), now + 2 * timeout));
                    }
                }
            }
        }
    }

    Optional<Problem> problem() {
        if (!complaints.isEmpty()) {
            Map.Entry<String, Complaint> first =
                    complaints.entrySet().iterator().next();
            return Optional.of(new Problem(
                    "NOT_REACHED",
                    "The node " + first.getKey() + " can't reach this node at "
                            + first.getValue().address() + ", so it can't take over at once if this process is killed.",
                    REMEDY));
        }
        for (Map.Entry<Announcement, Silence> peer : silent.entrySet()) {
            if (peer.getValue().reported) {
                return Optional.of(new Problem(
                        "PEER_NOT_REACHED",
                        "The holder of a key does not answer at "
                                + peer.getKey().at()
                                + ", so this node can't take over at once if that process is killed.",
                        REMEDY));
            }
        }
        return Optional.empty();
    }
}
