package dev.highlander.cli.run;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether to give up on a lock service that has not been usable yet. After the first success, no outage ends the
 * run.
 */
public final class FirstConnection {
    /** The problem code that a peer cluster reports if this node can't listen at its address. */
    private static final String NO_ADDRESS = "CANNOT_JOIN";

    private static final String FILE_DENIED = "LOCK_FILE_DENIED";

    /**
     * The decision to give up.
     *
     * @param status the exit status
     * @param message for the user; empty if the reported problem already says everything
     */
    public record GivenUp(int status, String message) {
        public void tell(Narrator narrator) {
            if (!message.isEmpty()) {
                narrator.warn(message);
            }
        }
    }

    private final Duration limit;
    private final CompletableFuture<Optional<GivenUp>> decided = new CompletableFuture<>();
    private final CompletableFuture<GivenUp> lockFileDenied = new CompletableFuture<>();
    private volatile @Nullable Problem last;
    private volatile boolean isLate;

    /** {@code limit} is how long to try; zero means no limit. */
    public FirstConnection(Duration limit) {
        this.limit = limit;
    }

    /** Starts the timeout. */
    void begin() {
        if (!limit.isZero()) {
            CompletableFuture.delayedExecutor(limit.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(this::timeOut);
        }
    }

    /** {@code mayPass} is whether the lock service says that the problem may end by itself. */
    void condition(Condition condition, boolean mayPass) {
        condition.problem().ifPresent(problem -> last = problem);
        String code = condition.problem().map(Problem::code).orElse("");
        if (!isLate && !limit.isZero() && code.equals(FILE_DENIED)) {
            lockFileDenied.complete(new GivenUp(ExitStatus.REFUSED, ""));
        }
        if (condition.isReached()) {
            decided.complete(Optional.empty());
        } else if (condition.phase() == Phase.REFUSED && !limit.isZero() && !mayPass) {
            int status = code.equals(NO_ADDRESS) ? ExitStatus.SYSTEM : ExitStatus.REFUSED;
            decided.complete(Optional.of(new GivenUp(status, "")));
        }
    }

    void timeOut() {
        isLate = true;
        Problem problem = last;
        decided.complete(Optional.of(new GivenUp(
                ExitStatus.UNAVAILABLE,
                "gave up, since the lock service could not be used within " + DurationText.of(limit)
                        + (problem == null
                                ? ", and gave no reason. Give"
                                : " [" + problem.code() + "]. Fix that, or give")
                        + " --connect-timeout more time, or 0 to try for ever.")));
    }

    /**
     * Completes if this user may not open the key's lock file, and the limit is not over yet. {@link #decided} can't report that, because
     * lock files count as usable before the file of any key is opened.
     */
    CompletableFuture<GivenUp> lockFileDenied() {
        return lockFileDenied;
    }

    /** Completes once, and always normally. The result is empty if the lock service can be used. */
    public CompletionStage<Optional<GivenUp>> decided() {
        return decided;
    }
}
