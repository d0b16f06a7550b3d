package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The last message about each lock that one session has received while it listened without interruption. */
final class LastHeard {
    /** The most locks that are remembered. Missing evidence only costs a settle. */
    static final int MEMORY = 1 << 17;

    private final Map<LockId, Said> heard = new HashMap<>();
    private @Nullable Said latest;
    /** For each announced process, the number of keys that it runs and this node wants. */
    private final Map<Announcement, Integer> runners = new HashMap<>();

    private boolean runnersChanged;

    /**
     * A {@code run} or {@code clean} message.
     *
     * @param clean whether the child is down
     * @param backend the backend that sent the message
     * @param by the process that runs the child, if it has a lifeline
     * @param beats the announced checks of the term, if it has promised them
     */
    record Said(
            boolean clean,
            int backend,
            long token,
            @Nullable Announcement by,
            HeardBeats.@Nullable Series beats) {
        /** Whether {@code other} has the same content. */
        boolean says(@Nullable Said other) {
            return other != null
                    && clean == other.clean
                    && backend == other.backend
                    && token == other.token
                    && beats == other.beats
                    && Objects.equals(by, other.by);
        }
    }

    void forget() {
        heard.clear();
        runners.clear();
        runnersChanged = true;
    }

    /** {@code isWanted} is whether a claimant of this node wants the lock. */
    void remember(LockId lock, Said what, boolean isWanted) {
        if (heard.size() < MEMORY || heard.containsKey(lock)) {
            latest = what.says(latest) ? latest : what; // thousands of terms that began together share one object
            Said before = heard.put(lock, latest);
            if (isWanted) {
                count(latest, 1);
                count(before, -1);
            }
        }
    }

    @Nullable
    Said of(LockId lock) {
        return heard.get(lock);
    }

    /** The process named in the lock's last message, if that is a {@code run} that names one. Otherwise null. */
    @Nullable
    ProcessInstanceId lastProcess(LockId lock) {
        Said last = heard.get(lock);
        return last == null || last.clean || last.by == null ? null : last.by.process();
    }

    /** Returns the token of the term in which the backend {@code holder} runs the lock's child. */
    OptionalLong token(LockId lock, int holder) {
        Said last = heard.get(lock);
        return last == null || last.clean || last.backend != holder
                ? OptionalLong.empty()
                : OptionalLong.of(last.token);
    }

    void wanted(LockId lock) {
        count(heard.get(lock), 1);
    }

    void unwanted(LockId lock) {
        count(heard.get(lock), -1);
    }

    /** Whether the result of {@link #takeProcessesToWatch} has changed since its last call. */
    boolean haveProcessesToWatchChanged() {
        return runnersChanged;
    }

    /** The announced runs of keys that are wanted here. */
    Set<Announcement> takeProcessesToWatch() {
        runnersChanged = false;
        return new HashSet<>(runners.keySet());
    }

    private void count(@Nullable Said last, int more) {
        if (last != null && last.by != null) {
            int before = runners.getOrDefault(last.by, 0);
            runners.merge(last.by, more, (a, b) -> a + b == 0 ? null : a + b);
            runnersChanged |= before == 0 || before + more == 0;
        }
    }
}
