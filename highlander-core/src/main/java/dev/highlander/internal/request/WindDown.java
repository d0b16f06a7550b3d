package dev.highlander.internal.request;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides when jobs give up the key that they share after a request. They are a {@code SameMachineGroup}, or the jobs of one singleton.
 * There are no threads, no I/O and no clock.
 *
 * <ol>
 *   <li>It waits for the runs that were open at the request. The other jobs go on, unless the request is a pause.
 *   <li>It begins no more runs, and waits until all runs have ended, and the jobs of a group have released their own keys.
 *   <li>Only then does the request reach the {@code SingletonMachine} of the shared key.
 * </ol>
 *
 * <p>So a request that ends earlier has begun no stop of that key. A loss or a shutdown does not pass through this class.
 */
public final class WindDown {
    public enum Request {
        NONE,
        /** A drain, a move or a step-down. */
        LEAVE,
        PAUSE
    }

    public enum Phase {
        STAYS,
        AWAITS_RUNS,
        STOPS_JOBS,
        LEAVES
    }

    /** An open run. It {@code isFollowed} if the job's next run would begin as soon as this one ends. */
    public record Run(Instant began, boolean isFollowed) {}

    /**
     * The result of a step.
     *
     * @param awaited the jobs whose runs hold up the next phase, sorted
     * @param stopsAwaited whether these jobs must begin no further run
     */
    public record Plan(Phase phase, List<String> awaited, boolean stopsAwaited) {
        public static final Plan STAY = new Plan(Phase.STAYS, List.of(), false);
        static final Plan LEAVE = new Plan(Phase.LEAVES, List.of(), false);

        public boolean admits(String job) {
            return phase == Phase.STAYS || (phase == Phase.AWAITS_RUNS && !(stopsAwaited && awaited.contains(job)));
        }

        public boolean waits() {
            return phase == Phase.AWAITS_RUNS || phase == Phase.STOPS_JOBS;
        }
    }

    private final Map<String, Instant> openAtRequest = new HashMap<>();
    private boolean waits;

    /**
     * Decides the next step.
     *
     * @param isHere whether the shared key's child runs, and no stop of it has begun
     * @param open the open run of each job that has one
     * @param areReleased whether all jobs have released their keys
     */
    public Plan step(Request request, boolean isHere, Map<String, Run> open, boolean areReleased) {
        if (!waits) {
            openAtRequest.clear();
            open.forEach((job, run) -> openAtRequest.put(job, run.began));
        }
        waits = request != Request.NONE && isHere && !areReleased;
        if (!waits) {
            return request == Request.NONE ? Plan.STAY : Plan.LEAVE;
        }
        Map<String, Run> left = new HashMap<>(open);
        left.entrySet().removeIf(run -> !run.getValue().began.equals(openAtRequest.get(run.getKey())));
        if (request == Request.PAUSE || left.isEmpty()) {
            return new Plan(Phase.STOPS_JOBS, open.keySet().stream().sorted().toList(), true);
        }
        // Otherwise a second backup could begin just as the first one ends, and all jobs would stand still for it.
        boolean stopsLast = left.size() == 1 && left.values().stream().allMatch(Run::isFollowed);
        return new Plan(Phase.AWAITS_RUNS, left.keySet().stream().sorted().toList(), stopsLast);
    }
}
