package dev.highlander.internal.placement;

import static dev.highlander.time.Time.plus;

import dev.highlander.internal.placement.PlacementMachine.Action;
import dev.highlander.internal.placement.PlacementMachine.Part;
import dev.highlander.internal.placement.PlacementMachine.Peer;
import dev.highlander.internal.placement.PlacementMachine.Stage;
import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Spreads the jobs of agents. Part of a {@link PlacementMachine}.
 *
 * <ul>
 *   <li>Agents that start together deal their daemons. Each computes the same shares, and claims its own share first.
 *   <li>An agent hands idle jobs to an agent of a better rank, or to one with at least two singletons fewer. It asks who is alive,
 *       names the next nodes, and then releases the keys.
 *   <li>An agent offers a key to another one only once, until that one restarts or has been drained. So keys come to rest, even if the
 *       agents have contrary preferences.
 * </ul>
 */
final class Balance {
    /** An agent hears of another one within this time, on every lock service. */
    static final long HEARING_NANOS = 3_000_000_000L;
    /** On some lock services, the name of the next node would otherwise arrive after the key has come free. */
    private static final long NOTICE_NANOS = PlacementMachine.TURN_NANOS / 2;

    private static final long REST_NANOS = 2 * PlacementMachine.TURN_NANOS + NOTICE_NANOS;
    /** Each move costs some writes, which must not delay those of other jobs. */
    private static final int MAX_MOVES = 100;

    private static final long NEVER = Long.MAX_VALUE;

    private enum Step {
        ASK,
        NAME,
        RELEASE,
        REMIND
    }

    private final PlacementMachine machine;
    private final String name;

    private int opening;
    private long dealAt = NEVER;
    private long dealBy = NEVER;

    private final Map<Key, Peer> moves = new LinkedHashMap<>();
    private Step step = Step.ASK;
    private long stepAt = Long.MIN_VALUE;
    private long askedAt;

    Balance(PlacementMachine machine, String name) {
        this.machine = machine;
        this.name = name;
    }

    /** Another agent has described itself. It may have just started, and then both should deal at the same time. */
    void met(long now) {
        dealAt = Math.min(plus(now, HEARING_NANOS), dealBy);
    }

    /** {@code agents} are the other agents, and {@code own} counts the singletons here. */
    void on(List<Part> open, List<Peer> agents, int own, long now) {
        deal(open.stream().filter(part -> part.mobility() == Mobility.OPENS).toList(), agents, now);
        if (now >= stepAt) {
            List<Part> held =
                    open.stream().filter(part -> part.stage() == Stage.RUNS).toList();
            switch (step) {
                case ASK -> ask(held, agents, own, now);
                case NAME -> name(held, agents, own, now);
                case RELEASE -> release(held, agents, now);
                case REMIND -> {
                    announce(); // the other nodes leave a key to the next one only for a limited time
                    next(Step.ASK, now, REST_NANOS);
                }
            }
        }
        machine.wakeBy(stepAt > now ? stepAt : NEVER);
    }

    private void deal(List<Part> daemons, List<Peer> agents, long now) {
        if (daemons.size() > opening) {
            dealBy = plus(now, 4 * HEARING_NANOS);
            met(now);
        }
        opening = daemons.size();
        if (now < dealAt) {
            machine.wakeBy(daemons.isEmpty() ? NEVER : dealAt);
            return;
        }
        Map<String, Integer> shares = new HashMap<>();
        for (Part part : daemons.stream()
                .sorted(Comparator.comparing(each -> each.key().toString()))
                .toList()) {
            String first = Stream.concat(
                            part.stage() == Stage.LEAVES ? Stream.empty() : Stream.of(name),
                            agents.stream().filter(peer -> peer.wants(part)).map(peer -> peer.name))
                    .min(Comparator.comparingInt(part.where()::rank)
                            .thenComparingInt(node -> shares.getOrDefault(node, 0))
                            .thenComparing(Comparator.naturalOrder()))
                    .orElse(name);
            shares.merge(first, 1, Integer::sum);
            if (first.equals(name)) {
                machine.promise(part.hash(), now);
            }
            machine.act(new Action.Defer(part.key(), !first.equals(name)));
        }
    }

    /** Sends nothing unless a job could move now. */
    private void ask(List<Part> held, List<Peer> agents, int own, long now) {
        Set<Mobility> misplaced = held.stream()
                .filter(part -> part.mobility() == Mobility.IDLE || part.mobility() == Mobility.BUSY)
                .filter(part -> better(part, agents, own).isPresent())
                .map(Part::mobility)
                .collect(Collectors.toSet());
        if (misplaced.contains(Mobility.IDLE)) {
            machine.askAgain();
            askedAt = now;
            next(Step.NAME, now, HEARING_NANOS);
        } else if (!misplaced.isEmpty()) {
            next(Step.ASK, now, REST_NANOS);
        }
    }

    /** Other agents may hand keys to the same node now. So this one gives up only what it has above the average, or else one key. */
    private void name(List<Part> held, List<Peer> agents, int own, long now) {
        List<Peer> living =
                agents.stream().filter(peer -> peer.heardAt >= askedAt).toList();
        int all = own + living.stream().mapToInt(peer -> peer.singletons).sum();
        int keeps = Math.min(own - 1, all / (living.size() + 1));
        int left = own;
        moves.clear();
        for (Part part : held) {
            Peer next = part.mobility() == Mobility.IDLE && moves.size() < MAX_MOVES
                    ? better(part, living, left > keeps ? left : 0).orElse(null)
                    : null;
            if (next != null) {
                moves.put(part.key(), next);
                next.singletons++;
                left--;
            }
        }
        announce();
        next(moves.isEmpty() ? Step.ASK : Step.RELEASE, now, moves.isEmpty() ? REST_NANOS : NOTICE_NANOS);
    }

    private Optional<Peer> better(Part part, List<Peer> agents, int own) {
        return PlacementMachine.best(part, agents.stream().filter(peer -> !peer.offered.contains(part.key())))
                .filter(peer -> machine.isBetter(peer, part, own));
    }

    private void release(List<Part> held, List<Peer> agents, long now) {
        Set<Key> going = new HashSet<>();
        for (Part part : held) {
            Peer next = moves.get(part.key());
            if (next != null && part.mobility() == Mobility.IDLE && agents.contains(next) && next.wants(part)) {
                next.offered.add(part.key());
                going.add(part.key());
                machine.act(new Action.Give(part.key()));
            }
        }
        moves.keySet().retainAll(going);
        announce();
        next(Step.REMIND, now, NOTICE_NANOS);
    }

    private void announce() {
        Map<Peer, List<Integer>> chosen = new LinkedHashMap<>();
        moves.forEach((key, peer) ->
                chosen.computeIfAbsent(peer, _ -> new ArrayList<>()).add(PlacementMessage.hash(key.toString())));
        machine.name(chosen);
    }

    private void next(Step following, long now, long afterNanos) {
        step = following;
        stepAt = plus(now, afterNanos);
    }
}
