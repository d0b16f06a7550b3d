package dev.highlander.internal.shared;

import dev.highlander.internal.shared.GossipMessage.Copy;
import dev.highlander.internal.shared.GossipMessage.Digest;
import dev.highlander.internal.shared.GossipMessage.Purpose;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Plausible mistakes in {@link Gossip} and in the order of stamps, one rule dropped in each. */
public enum GossipMutants {
    LAST_HEARD_WINS,
    ORDERS_BY_ID_ALONE,
    ORDERS_BY_VERSION_ALONE,
    ORDERS_BY_WALL_CLOCK,
    SENDS_NO_RECORDS,
    NEVER_DROPS_AN_ANSWER,
    ALL_NODES_HAVE_ONE_DELAY,
    SENDS_NO_DIGESTS,
    SPEAKS_IN_EACH_ROUND,
    SPEAKS_WITHOUT_RECORDS,
    ASKS_ONLY_ONCE,
    ALL_JOINING_NODES_ASK_AGAIN,
    INFORMS_BEFORE_IT_IS_INFORMED,
    TRUSTS_THE_FASTEST_ANSWER,
    BELIEVES_ANY_VERSION;

    public Gossip make(String id, Predicate<SharedRecord> isSpent) {
        return new Mistaken(this, id, isSpent);
    }

    private static final class Mistaken extends Gossip {
        private final GossipMutants mistake;
        private final String id;
        private boolean hasAsked;
        private long speaksAt;

        Mistaken(GossipMutants mistake, String id, Predicate<SharedRecord> isSpent) {
            super(id, isSpent);
            this.mistake = mistake;
            this.id = id;
        }

        @Override
        boolean replaces(SharedRecord record, SharedRecord known) {
            return switch (mistake) {
                case LAST_HEARD_WINS -> true;
                case ORDERS_BY_ID_ALONE ->
                    record.stamp().id().compareTo(known.stamp().id()) > 0;
                case ORDERS_BY_VERSION_ALONE ->
                    record.stamp().version() > known.stamp().version();
                case ORDERS_BY_WALL_CLOCK -> millis(record) > millis(known);
                default -> super.replaces(record, known);
            };
        }

        private static long millis(SharedRecord request) {
            return Long.parseLong(request.content().split(" ", -1)[3]);
        }

        @Override
        public void hear(Digest digest, long now) {
            if (digest.hash().equals(hash())) {
                boolean overlooks = switch (digest.purpose()) {
                    case ANSWERS -> mistake == NEVER_DROPS_AN_ANSWER && isInformed();
                    case COMPARES -> mistake == SPEAKS_IN_EACH_ROUND;
                    case JOINS -> mistake == ALL_JOINING_NODES_ASK_AGAIN && !isInformed();
                };
                if (overlooks) {
                    return;
                }
            }
            super.hear(digest, now);
        }

        @Override
        public List<GossipMessage> tick(long now) {
            List<GossipMessage> due = new ArrayList<>(super.tick(now));
            boolean asks = due.stream().anyMatch(each -> is(each, Purpose.JOINS));
            due.removeIf(each -> (mistake == SENDS_NO_RECORDS && each instanceof Copy)
                    || (mistake == SENDS_NO_DIGESTS && is(each, Purpose.COMPARES))
                    || (mistake == ASKS_ONLY_ONCE && hasAsked && is(each, Purpose.JOINS)));
            hasAsked |= asks;
            if (mistake == SPEAKS_WITHOUT_RECORDS && all().isEmpty() && now >= speaksAt) {
                speaksAt = now + ROUND_NANOS;
                due.add(new Digest(id, Purpose.COMPARES, hash()));
            }
            return due;
        }

        private static boolean is(GossipMessage message, Purpose purpose) {
            return message instanceof Digest digest && digest.purpose() == purpose;
        }

        @Override
        long after(long now, long nanos) {
            return mistake == ALL_NODES_HAVE_ONE_DELAY ? now + nanos : super.after(now, nanos);
        }

        @Override
        boolean mayInform() {
            return mistake == INFORMS_BEFORE_IT_IS_INFORMED || super.mayInform();
        }

        @Override
        long lingerNanos() {
            return mistake == TRUSTS_THE_FASTEST_ANSWER ? 0 : super.lingerNanos();
        }

        @Override
        boolean isCredible(long version) {
            return mistake == BELIEVES_ANY_VERSION || super.isCredible(version);
        }
    }
}
