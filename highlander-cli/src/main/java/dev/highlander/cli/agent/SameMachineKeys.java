package dev.highlander.cli.agent;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.cli.jobfile.JobDefinition;
import dev.highlander.internal.placement.Mobility;
import dev.highlander.internal.placement.Placement;
import dev.highlander.internal.singleton.hints.AgentJobRecipe;
import dev.highlander.internal.singleton.hints.SameMachineGroup;
import dev.highlander.lock.Key;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;

/** Claims the key of each {@code same-machine} for as long as this agent has one of its jobs. Used under the agent's lock. */
final class SameMachineKeys {
    private final Agent.Parts parts;
    private final Highlander highlander;
    private final ObjLongConsumer<Key> whenRemoved;
    private final Map<Key, SameMachineGroup> machines = new HashMap<>();
    private final Map<Key, Singleton> claimed = new HashMap<>();

    /** The token of each key's latest term on this agent, even if its child has not started. Listeners write it without the lock. */
    private final Map<Key, Long> lastTokens = new ConcurrentHashMap<>();

    /** {@code whenRemoved} gets each key that this agent has held and has now given up for good, with its last token. */
    SameMachineKeys(Agent.Parts parts, Highlander highlander, ObjLongConsumer<Key> whenRemoved) {
        this.whenRemoved = whenRemoved;
        this.parts = parts;
        this.highlander = highlander;
    }

    SameMachineGroup named(Key name) {
        return machines.computeIfAbsent(name, SameMachineGroup::new);
    }

    /** The token of the shared key's term on this agent, if it has one. */
    Optional<Long> tokenOf(Key name) {
        return Optional.ofNullable(claimed.get(name)).flatMap(Singleton::term).map(Term::token);
    }

    /**
     * Claims the keys of {@code open}, and gives up all others.
     *
     * @param open the jobs that have a singleton or are about to get one, the newest versions last
     * @param incomplete the keys with a job that can't run on this machine
     */
    void follow(List<JobDefinition> open, Set<Key> incomplete, Mobility mobility) {
        Map<Key, JobDefinition> wanted = new HashMap<>();
        open.forEach(job -> job.sameMachine().ifPresent(name -> wanted.put(name, job)));
        wanted.forEach((name, job) -> {
            named(name)
                    .place(
                            incomplete.contains(name)
                                    ? Placement.lastResort(parts.locks().node().name())
                                    : Placement.ANYWHERE
                                            .preferred(job.preferredNodes())
                                            .avoided(job.avoidedNodes()));
            claimed.computeIfAbsent(
                    name,
                    _ -> highlander
                            .listener(new JobNarrator(parts.narrator().about(name.toString()), "its jobs", true))
                            .listener(change -> change.token().ifPresent(token -> lastTokens.put(name, token)))
                            .start(name, AgentJobRecipe.sharedKey(named(name), parts.file(), parts.limited(mobility))));
        });
        claimed.forEach((name, singleton) -> {
            if (!wanted.containsKey(name)) {
                singleton.close(); // returns at once, because all its jobs have ended
                Optional.ofNullable(lastTokens.remove(name)).ifPresent(token -> whenRemoved.accept(name, token));
            }
        });
        claimed.keySet().retainAll(wanted.keySet());
        machines.keySet().retainAll(wanted.keySet());
    }
}
