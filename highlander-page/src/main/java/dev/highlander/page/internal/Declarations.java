package dev.highlander.page.internal;

import dev.highlander.internal.job.record.CommandRuns;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.internal.request.Sentences;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.page.internal.Picture.State;
import dev.highlander.page.internal.Source.Declared;
import dev.highlander.page.internal.Source.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The keys that should run, according to the job files, the records of jobs and the nodes. Methods take the normal form of a key. */
final class Declarations {
    private static final Declared BETWEEN_RUNS = new Declared(State.IDLE, List.of());

    private final Map<Key, Known> byKey = new HashMap<>();
    private final boolean knowsStandbys;

    private static final class Known {
        final Key key;
        final Set<String> standbys = new TreeSet<>();
        final Map<String, Set<String>> nodesByTrouble = new TreeMap<>();
        Declared declared = Declared.PLAIN;

        Known(Key key) {
            this.key = key;
        }

        /** An agent that gives a reason has said it better than its singleton. */
        Declared merged() {
            if (nodesByTrouble.isEmpty() || declared.unheld() != State.WANTED) {
                return declared;
            }
            List<String> findings = new ArrayList<>(declared.findings());
            nodesByTrouble.forEach(
                    (trouble, nodes) -> findings.add("On " + Sentences.list(List.copyOf(nodes)) + ", " + trouble));
            return new Declared(State.FAILING, findings);
        }
    }

    Declarations(Reading reading) {
        reading.declared().forEach((key, declared) -> add(key).declared = declared);
        for (JobStatus job : reading.jobs()) {
            Known known = add(job.key());
            if (isBetweenCronRuns(job) && !reading.declared().containsKey(known.key)) {
                known.declared = BETWEEN_RUNS;
            }
        }
        for (ClaimsMessage list : reading.claims()) {
            for (ClaimsMessage.Claim claim : list.claims()) {
                Known known = add(claim.key());
                if (claim.share() == Share.WAITS) {
                    known.standbys.add(list.node());
                }
                if (!claim.trouble().isEmpty()) {
                    known.nodesByTrouble
                            .computeIfAbsent(claim.trouble(), any -> new TreeSet<>())
                            .add(list.node());
                }
            }
        }
        knowsStandbys = !reading.claims().isEmpty() && reading.claims().stream().allMatch(ClaimsMessage::isWhole);
    }

    /** A command that cron starts has a node only while it runs. */
    private static boolean isBetweenCronRuns(JobStatus job) {
        return job.schedule().startsWith(CommandRuns.ONCE_PER) && job.running().isEmpty();
    }

    private Known add(Key key) {
        return byKey.computeIfAbsent(key.normal(), any -> new Known(key));
    }

    /** The keys as their users have written them. */
    Stream<Key> keys() {
        return byKey.values().stream().map(known -> known.key);
    }

    Optional<Declared> of(Key key) {
        return Optional.ofNullable(byKey.get(key)).map(Known::merged);
    }

    /** Returns empty if the standbys are unknown. The holder was read earlier, so it may have answered as a standby. */
    Optional<List<String>> standbys(Key key, Optional<Holder> holder) {
        List<String> nodes = Stream.ofNullable(byKey.get(key))
                .flatMap(known -> known.standbys.stream())
                .filter(node -> holder.map(Holder::node).filter(node::equals).isEmpty())
                .toList();
        return knowsStandbys ? Optional.of(nodes) : Optional.empty();
    }
}
