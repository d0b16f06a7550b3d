package dev.highlander.internal.node;

import dev.highlander.Highlander;
import dev.highlander.internal.singleton.hints.NodeHints;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** Gives a framework the parts of a {@link Highlander} that applications don't need, and that therefore have no public method. */
public abstract class FrameworkAccess {
    private static volatile @Nullable FrameworkAccess instance;

    /** {@link Highlander} calls this when its class is initialized. */
    public static void install(FrameworkAccess access) {
        instance = access;
    }

    /** Returns a copy that starts jobs with these {@link JobThreads}, or without any if {@code factory} is null. */
    public static Highlander withJobThreads(Highlander highlander, @Nullable ThreadFactory factory) {
        return Objects.requireNonNull(instance).copy(highlander, factory);
    }

    /** Sets the port that replaces 0 in the node's address, also in that of the other copies. */
    public static void useServerPort(Highlander highlander, int port) {
        hintsOf(highlander).ifPresent(hints -> hints.useServerPort(port));
    }

    /** How long the node's callers take to hear that a singleton has stopped. Zero if it has no callers. */
    public static Duration timeToInformCallers(Highlander highlander) {
        return hintsOf(highlander)
                .map(hints -> hints.locations().timeToInformCallers())
                .orElse(Duration.ZERO);
    }

    /** Empty for a mock in an application's test, because that has no fields. */
    private static Optional<NodeHints> hintsOf(Highlander highlander) {
        return Optional.ofNullable(Objects.requireNonNull(instance).runtimeOf(highlander))
                .map(NodeRuntime::hints);
    }

    protected abstract NodeRuntime runtimeOf(Highlander highlander);

    protected abstract Highlander copy(Highlander highlander, @Nullable ThreadFactory jobThreads);
}
