package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.ClusterKey;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import dev.highlander.cluster.internal.protocol.Member;
import dev.highlander.cluster.internal.protocol.MemberStatus;
import dev.highlander.lock.Holder;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.KeyDirectory.Roster;
import dev.highlander.lock.KeyDirectory.State;
import dev.highlander.lock.Namespace;
import dev.highlander.time.Time;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/**
 * Asks all members of a cluster who holds each key and who waits for it. For a member that does not answer, the
 * coordinator's registry is used.
 */
final class ClusterDirectory {
    /** Limits the number of threads, because each member is asked on a thread of its own. */
    private static final int MAX_MEMBERS = 1000;

    private final String cluster;
    private final Namespace namespace;
    private final Asking<StatusFormat.Answer> asking;
    private final Map<HostPort, StatusFormat.Answer> answers = new LinkedHashMap<>();
    private final Map<HostPort, String> silent = new LinkedHashMap<>();

    /** A key that is held or wanted. */
    private record Found(ClusterKey key, Optional<Holder> holder, State state) {}

    /** Asks one member, and blocks. */
    interface Asking<A> {
        A ask(HostPort member) throws Exception;
    }

    ClusterDirectory(String cluster, Namespace namespace, Asking<StatusFormat.Answer> asking) {
        this.cluster = cluster;
        this.namespace = namespace;
        this.asking = asking;
    }

    /** Asks the members at {@code first}, and then the members that these know of. */
    List<Entry> read(List<HostPort> first) {
        Set<HostPort> known = new HashSet<>(first);
        for (List<HostPort> next = List.copyOf(known); !next.isEmpty(); ) {
            answers.putAll(ask(next, asking));
            next = answers.values().stream()
                    .flatMap(answer -> answer.members().stream())
                    .map(member -> HostPort.parse("member", member))
                    .filter(member -> known.size() < MAX_MEMBERS && known.add(member))
                    .toList();
        }
        if (answers.isEmpty()) {
            throw noMemberAnswers();
        }
        return statuses();
    }

    /** Asks the members at {@code first} for the names in their views, which differ during a split. */
    Roster roster(List<HostPort> first, Asking<List<String>> forNames) {
        Collection<List<String>> views = ask(first, forNames).values();
        if (views.isEmpty()) {
            throw noMemberAnswers();
        }
        return new Roster(MemberNames.in(namespace, views.stream().flatMap(List::stream)), Set.of(), Set.of());
    }

    private UnavailableException noMemberAnswers() {
        return new UnavailableException("No member of the cluster " + cluster + " answers: "
                + silent.entrySet().stream()
                        .map(each -> each.getKey() + " " + each.getValue())
                        .collect(Collectors.joining(", "))
                + ". Use the same peers, cluster name and secret as its nodes.");
    }

    /** Asks these members at the same time, and records the silent ones. */
    private <A> Map<HostPort, A> ask(List<HostPort> some, Asking<A> question) {
        Map<HostPort, A> heard = new LinkedHashMap<>();
        Map<HostPort, FutureTask<A>> asked = new LinkedHashMap<>();
        for (HostPort member : some) {
            FutureTask<A> task = new FutureTask<>(() -> question.ask(member));
            var _ = Time.system().fork("highlander-asks " + member, task);
            asked.put(member, task);
        }
        asked.forEach((member, task) -> {
            try {
                heard.put(member, task.get());
            } catch (ExecutionException e) {
                silent.put(member, e.getCause() instanceof ConnectException ? "refuses" : "does not answer");
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new UnavailableException("Interrupted while waiting for the cluster's answer.");
            }
        });
        return heard;
    }

    private List<Entry> statuses() {
        List<Found> found = new ArrayList<>();
        Map<ClusterKey, List<String>> waiting = new HashMap<>();
        Set<UUID> heard = new HashSet<>();
        boolean isAllKnown = silent.keySet().stream().noneMatch(this::isMember);
        for (Map.Entry<HostPort, StatusFormat.Answer> each : answers.entrySet()) {
            MemberStatus status = each.getValue().status();
            if (heard.add(status.who().run())) { // A member may have been asked at two of its addresses.
                status.terms().forEach(term -> found.add(held(term, status.who().node(), each.getKey())));
                status.wants()
                        .forEach(key -> waiting.computeIfAbsent(key, _ -> new ArrayList<>())
                                .add(status.who().node()));
            }
            isAllKnown |= status.known().isPresent();
        }
        for (StatusFormat.Answer answer : answers.values()) {
            for (MemberStatus.Known known : answer.status().known().orElse(List.of())) {
                if (!heard.contains(known.holder().run())) {
                    found.add(new Found(known.key(), Optional.of(known.holder().holder()), State.SILENT));
                }
            }
        }
        Set<ClusterKey> unheld = new HashSet<>(waiting.keySet());
        found.forEach(each -> unheld.remove(each.key));
        for (ClusterKey key : unheld) {
            found.add(new Found(key, Optional.empty(), isAllKnown ? State.WANTED : State.SILENT));
        }
        return found.stream()
                .filter(each -> each.key.equals(ClusterKey.of(each.key.key(), namespace)))
                .map(each -> new Entry(
                        each.key.key(),
                        each.state,
                        each.holder,
                        Optional.of(waiting.getOrDefault(each.key, List.of()))))
                .sorted(Comparator.comparing(status -> status.key().toString()))
                .toList();
    }

    /** Whether an answer lists this address as a member. Any other address may be a mistake, and can't hold a key. */
    private boolean isMember(HostPort address) {
        return answers.values().stream().anyMatch(answer -> answer.members().contains(address.toString()));
    }

    private static Found held(ReportedTerm term, String node, HostPort at) {
        Holder holder = new Holder(
                node,
                Optional.of(at.toString()),
                OptionalLong.of(term.token()),
                Optional.of(Member.instant(term.sinceMicros())));
        return new Found(term.key(), Optional.of(holder), term.stage() == Stage.RUNNING ? State.RUNNING : State.HELD);
    }
}
