package dev.highlander.internal.node;

import dev.highlander.Highlander;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Gives a framework the parts of a {@link Highlander} that applications don't need, and that therefore have no public method. */
public abstract class FrameworkAccess {
    private static volatile @Nullable FrameworkAccess instance;

    /** {@link Highlander} calls this when its class is initialized. */
    public static void install(FrameworkAccess access) {
        instance = access;
    }

    /** Sets the port that replaces 0 in the node's address, also in that of the other copies. */
    public static void useServerPort(Highlander highlander, int port) {
        Objects.requireNonNull(instance).runtimeOf(highlander).hints().useServerPort(port);
    }

    /** How long the node's callers take to hear that a singleton has stopped. Zero if it has no callers. */
    public static Duration timeToInformCallers(Highlander highlander) {
        return Objects.requireNonNull(instance)
                .runtimeOf(highlander)
                .hints()
                .locations()
                .timeToInformCallers();
    }

    protected abstract NodeRuntime runtimeOf(Highlander highlander);
}
