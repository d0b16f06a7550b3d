package dev.highlander.internal.request;

import dev.highlander.Receipt;
import dev.highlander.internal.request.MoveMessage.Awaits;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** Tells an asker which runs hold up its request: at once in its log, and in the receipt if they outlast its patience. */
final class AwaitedRuns {
    private final String about;
    private final Map<String, String> sentenceByNode = new ConcurrentSkipListMap<>();

    AwaitedRuns(Subject subject) {
        this.about = subject.id();
    }

    /** The message of a node that is asked to give up {@code singletons}; empty if they have no open run. */
    static List<MoveMessage> of(Subject subject, String node, List<LocalSingleton> singletons) {
        String jobs = Sentences.list(
                singletons.stream().flatMap(each -> each.awaitedJobs().stream()).toList());
        return jobs.isEmpty() ? List.of() : List.of(new Awaits(subject.id(), node, MessageCodec.fitted(jobs)));
    }

    /** Runs on the thread of the lock service, which must not wait for a log. */
    void hear(String text) {
        for (MoveMessage message : MoveMessage.parse(text)) {
            if (message instanceof Awaits runs && runs.about().equals(about)) {
                String sentence = runs.node() + " waits for these runs to end: " + runs.jobs() + ".";
                if (sentenceByNode.put(runs.node(), sentence) == null) {
                    Time.system().fork("highlander-request", () -> MoveHandler.LOG.log(Level.INFO, sentence));
                }
            }
        }
    }

    Receipt namedIn(Receipt receipt) {
        return receipt.outcome() != Receipt.Outcome.LATE
                ? receipt
                : new Receipt(
                        receipt.outcome(),
                        receipt.message(),
                        Stream.concat(sentenceByNode.values().stream(), receipt.warnings().stream())
                                .toList(),
                        receipt.nodes(),
                        receipt.busy(),
                        receipt.silent(),
                        receipt.lasting());
    }
}
