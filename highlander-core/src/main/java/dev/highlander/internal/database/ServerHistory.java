package dev.highlander.internal.database;

import dev.highlander.internal.database.SessionQuestion.Answer;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.OptionalLong;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/** Remembers when a node has last found that its database server has restarted, or is another one. */
public final class ServerHistory {
    private final Time time;

    @GuardedBy("this")
    private @Nullable String latest;

    @GuardedBy("this")
    private OptionalLong changedAt = OptionalLong.empty();

    /** Since when each connection of this node has led to the latest incarnation. */
    @GuardedBy("this")
    private long knownSince;

    /** Puts a question to the server that this node has seen last. */
    public interface Server<E extends Exception> {
        Answer ask(SessionQuestion question) throws E;
    }

    public ServerHistory(Time time) {
        this.time = time;
    }

    /** {@code incarnation} differs for each start of each server. It is null if the server does not tell it, which proves no change. */
    public synchronized void saw(@Nullable String incarnation) {
        if (latest != null && incarnation != null && !latest.equals(incarnation)) {
            changedAt = OptionalLong.of(time.nanos());
        }
        if (latest == null || !latest.equals(incarnation)) {
            knownSince = time.nanos();
        }
        latest = incarnation;
    }

    /**
     * Answers {@code question} as far as the history allows. A pool can reach a new server before this node does, so a call may be healthy
     * there. But no session is ended there, because its number may be a stranger's.
     */
    public <E extends Exception> Answer answer(SessionQuestion question, Server<E> server) throws E {
        if (hasChangedWithin(question.call().age())) {
            boolean mayWork = question instanceof SessionQuestion.State && question.pid() != SessionQuestion.NO_PID;
            return mayWork
                            && server.ask(new SessionQuestion.State(question.pid(), question.call(), true))
                                    == Answer.WORKS
                    ? Answer.WORKS
                    : Answer.GONE;
        }
        return question instanceof SessionQuestion.End end
                        && !isKnownFor(end.borrow().age())
                ? Answer.UNKNOWN
                : server.ask(question);
    }

    private synchronized boolean hasChangedWithin(Duration past) {
        return changedAt.isPresent() && time.nanos() - changedAt.getAsLong() < past.toNanos();
    }

    private synchronized boolean isKnownFor(Duration past) {
        return latest != null && time.nanos() - knownSince >= past.toNanos();
    }
}
