package dev.highlander.internal.request;

import dev.highlander.Receipt;
import dev.highlander.internal.request.MoveMessage.Awaits;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Tells an asker which runs hold up its request: at once in its log, and in the receipt if they outlast its timeout. */
final class AwaitedRuns {
    /** Follows the id of the subject if the runs hold up an earlier move or step-down, instead of the asker's request. */
    private static final String OF_HANDOVER = "-handover";

    private final String about;
    private final Map<String, String> sentenceByNode = new ConcurrentSkipListMap<>();
    private volatile @Nullable Awaits handover;

    AwaitedRuns(Subject subject) {
        this.about = subject.id();
    }

    /** The message of a node that is asked to give up {@code singletons}; empty if they have no open run. */
    static List<MoveMessage> of(Subject subject, String node, List<LocalSingleton> singletons) {
        return message(subject.id(), node, singletons);
    }

    /** The message about the waiting moves and step-downs that an undrain or a resume of {@code subject} would cancel. */
    static List<MoveMessage> ofHandovers(Subject subject, String node, List<LocalSingleton> singletons) {
        return message(
                subject.id() + OF_HANDOVER,
                node,
                singletons.stream().filter(LocalSingleton::hasWaitingHandover).toList());
    }

    private static List<MoveMessage> message(String about, String node, List<LocalSingleton> singletons) {
        String jobs = Sentences.list(
                singletons.stream().flatMap(each -> each.awaitedJobs().stream()).toList());
        return jobs.isEmpty() ? List.of() : List.of(new Awaits(about, node, MessageCodec.fitted(jobs)));
    }

    /** Runs on the thread of the lock service, which must not wait for a log. */
    void hear(String text) {
        for (MoveMessage message : MoveMessage.parse(text)) {
            if (message instanceof Awaits earlier && earlier.about().equals(about + OF_HANDOVER)) {
                handover = earlier;
            } else if (message instanceof Awaits runs && runs.about().equals(about)) {
                String sentence = Sentences.awaits(runs.node(), runs.jobs());
                if (sentenceByNode.put(runs.node(), sentence) == null) {
                    Time.system().fork("highlander-request", () -> MoveHandler.LOG.log(Level.INFO, sentence));
                }
            }
        }
    }

    /** Adds to the receipt of an undrain or a resume which wait it has cancelled. */
    Receipt cancelledIn(Receipt receipt) {
        Awaits runs = handover;
        if (runs == null || !receipt.nodes().contains(runs.node())) {
            return receipt;
        }
        String message = receipt.message() + " This cancels the move or step-down that waited on " + runs.node()
                + " for " + runs.jobs() + ".";
        return reworded(receipt, message, receipt.warnings());
    }

    Receipt namedIn(Receipt receipt) {
        List<String> warnings = new ArrayList<>(sentenceByNode.values());
        warnings.addAll(receipt.warnings());
        return receipt.outcome() == Receipt.Outcome.LATE ? reworded(receipt, receipt.message(), warnings) : receipt;
    }

    private static Receipt reworded(Receipt old, String message, List<String> warnings) {
        return new Receipt(old.outcome(), message, warnings, old.nodes(), old.busy(), old.silent(), old.lasting());
    }
}
