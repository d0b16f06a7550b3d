package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.internal.protocol.ClusterMessage.Ask;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Said;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Carries the texts of {@link Messages} between members. Has no threads, no I/O and no clock.
 *
 * <p>A member that knows no texts reports a {@link Said} as an error, so texts go only to members that have announced that they can read
 * them. The announcement is an {@link Ask} with the number {@link #ANNOUNCEMENT}, which no question has. A member that knows no texts
 * answers it like a question, and that answer is ignored. A member announces itself to each member that it meets, when it has a text to
 * send, and when it receives an announcement.
 */
public final class Mailbox {
    static final long ANNOUNCEMENT = -1;
    /** How long a healthy member may take to answer a text. */
    public static final Duration ANSWER_TIME = Duration.ofSeconds(1);

    private static final ClusterKey ANNOUNCED = new ClusterKey("highlander", Key.of("texts"));
    /**
     * The time after which a text repeats an unanswered announcement. A member may drop one that arrives before its own view, so this is a
     * fraction of {@link #ANSWER_TIME}.
     */
    private static final long AGAIN_NANOS = 200_000_000L;
    /** Texts that have waited this long are dropped. */
    private static final long STALE_NANOS = 5_000_000_000L;
    /** An announcement within this time after this node's own counts as the answer to it, and is not answered. */
    private static final long CROSSING_NANOS = 1_000_000_000L;

    private static final int MAX_WAITING = 100;

    private final Map<Peer, Other> others = new HashMap<>();
    private final List<Action> actions = new ArrayList<>();

    /** The state of another member. Texts for it are queued until it announces that it can read them. */
    private static final class Other {
        private boolean reads;
        private boolean isGreeted;
        private long greetedAt;
        private long waitingSince;
        private final List<Said> waiting = new ArrayList<>();
    }

    /** Sends a text to all members of the view. */
    void say(String namespace, String text, Peer self, ClusterView view, long now) {
        Said said = new Said(view.id(), namespace, text);
        for (Peer each : view.members()) {
            Other other = others.computeIfAbsent(each, _ -> new Other());
            if (each.equals(self) || other.reads) {
                actions.add(new Action.Send(each, said));
                continue;
            }
            if (!other.isGreeted || now - other.greetedAt >= AGAIN_NANOS) {
                greet(each, other, view, now);
            }
            if (other.waiting.isEmpty() || now - other.waitingSince >= STALE_NANOS) {
                other.waiting.clear();
                other.waitingSince = now;
            }
            if (other.waiting.size() < MAX_WAITING) {
                other.waiting.add(said);
            }
        }
    }

    /** Announces this node to new members. One of them may send a last text and leave, with no time to ask first. */
    void meet(Peer self, ClusterView view, long now) {
        for (Peer each : view.members()) {
            Other other = others.computeIfAbsent(each, _ -> new Other());
            if (!each.equals(self) && !other.isGreeted) {
                greet(each, other, view, now);
            }
        }
    }

    private void greet(Peer peer, Other other, ClusterView view, long now) {
        other.isGreeted = true;
        other.greetedAt = now;
        actions.add(new Action.Send(peer, new Ask(view.id(), ANNOUNCEMENT, ANNOUNCED)));
    }

    /** Handles texts and announcements. Returns false for any other message. */
    boolean hear(Peer from, ClusterMessage message, @Nullable ClusterView view, long now) {
        boolean isMember = view != null && view.members().contains(from);
        if (message instanceof Said said) {
            if (isMember) {
                actions.add(new Action.Told(said.namespace(), said.text()));
                reads(from); // Its announcement may have come before the view.
            }
            return true;
        }
        if (!(message instanceof Ask ask) || ask.question() != ANNOUNCEMENT) {
            return false;
        }
        if (view != null && isMember) {
            Other other = others.computeIfAbsent(from, _ -> new Other());
            if (!other.isGreeted || now - other.greetedAt >= CROSSING_NANOS) {
                greet(from, other, view, now);
            }
        }
        reads(from); // A member that joins may install the view before this node does.
        return true;
    }

    /** Records that a member can read texts, and sends it the waiting ones. */
    private void reads(Peer member) {
        Other other = others.computeIfAbsent(member, _ -> new Other());
        other.reads = true;
        other.waiting.forEach(said -> actions.add(new Action.Send(member, said)));
        other.waiting.clear();
    }

    /** Forgets the members that have left. */
    void install(ClusterView view) {
        others.keySet().retainAll(view.members());
    }

    /** Returns the actions since the last call. */
    List<Action> take() {
        List<Action> taken = List.copyOf(actions);
        actions.clear();
        return taken;
    }
}
