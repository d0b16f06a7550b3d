package dev.highlander.spring.internal.messaging.listeners;

import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;

/** Has the positions of all consumers of a Kafka listener, and logs the offsets that a premature commit skips or may skip. */
final class SkippedRecords {
    private final Set<KafkaPositions> all = ConcurrentHashMap.newKeySet();
    private final Set<KafkaPositions> reported = ConcurrentHashMap.newKeySet();
    private final Supplier<String> name;
    private final Supplier<Object> group;

    SkippedRecords(Supplier<String> name, Supplier<Object> group) {
        this.name = name;
        this.group = group;
    }

    boolean mayExist() {
        return all.stream().anyMatch(KafkaPositions::maySkip);
    }

    void reportKnown() {
        all.forEach(this::reportSkipped);
    }

    /** Call this when a stop leaves consumers behind. */
    void reportUnfinished(boolean isCutOff) {
        all.forEach(each -> reportOutcome(each, isCutOff || each.maySkip()));
    }

    KafkaPositions ofCurrentThread(CommitWindow window) {
        KafkaPositions positions = KafkaPositions.OF_THREAD.get();
        if (positions == null) {
            positions = new KafkaPositions(window);
            KafkaPositions.OF_THREAD.set(positions);
            all.add(positions);
        }
        return positions;
    }

    /** Call this on the thread of a consumer that stops. */
    void rewind(KafkaPositions positions, Consumer<?, ?> consumer, boolean isCutOff) {
        boolean isComplete = false;
        try {
            isComplete = positions.rewind(consumer, isCutOff);
        } catch (RuntimeException e) {
            Receiver.LOG.log(Level.WARNING, "The listener " + name.get() + " could not seek back.", e);
        }
        reportOutcome(positions, positions.maySkip() || (isCutOff && !isComplete));
        KafkaPositions.OF_THREAD.remove();
    }

    /** Only the first call counts, because a consumer that was left behind may later see the commits of its successor. */
    private void reportOutcome(KafkaPositions positions, boolean isUncertain) {
        if (!all.remove(positions)) {
            return;
        }
        reportSkipped(positions);
        if (isUncertain
                && positions.skipped().isEmpty()
                && !positions.firstUnhandled().isEmpty()) {
            Receiver.LOG.log(
                    Level.WARNING,
                    "If the handler of {0} commits its consumer''s position, that commit may still arrive. Check that the group"
                            + " does not skip these offsets: {1}.",
                    name.get(),
                    positions.firstUnhandled());
        }
        if (reported.remove(positions) && !positions.maySkip()) {
            Receiver.LOG.log(
                    Level.WARNING,
                    "The listener {0} skips no records after all, so do not reset its group.",
                    name.get());
        }
    }

    private void reportSkipped(KafkaPositions positions) {
        if (!positions.skipped().isEmpty() && reported.add(positions)) {
            Receiver.LOG.log(
                    Level.ERROR,
                    "The listener {0} has committed records that it has not handled. To handle them, reset its group {1} to the offsets {2}.",
                    name.get(),
                    group.get(),
                    positions.skipped());
        }
    }
}
