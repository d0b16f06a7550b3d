package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The default times to stop, for each kind of work. A tree has none, because it takes the times of its children. The machines turn these
 * times into shares and deadlines.
 */
public enum WorkKind {
    /** A task, a command, or an application's own kind of child. */
    LOOP(Shutdown.DEFAULT, 5, 0, 0, true),
    /** Its grace at a shutdown is the shorter one, because Docker waits only 10 s. */
    SERVICE(Shutdown.DEFAULT, 25, 0, 0, true),
    /** Kubernetes and Spring wait 30 s at a shutdown, and HikariCP lets a handler wait 30 s for a connection. */
    COMPONENT(Shutdown.grace(Duration.ofSeconds(25)), 25, 40, 0, false),
    JOB(Shutdown.grace(Duration.ofSeconds(30)), 30, 0, 3, true);

    @SuppressWarnings("ImmutableEnumChecker") // it is immutable
    public final Shutdown grace;

    /** The grace if the singleton hands its key over without a shutdown. */
    public final Duration handoverGrace;

    public final Duration outageGrace;

    /** How long the work may still use its term after its kill. */
    public final Duration cleanUp;

    public final boolean isInterruptedByKill;

    WorkKind(Shutdown grace, int handoverSeconds, int outageSeconds, int cleanUpSeconds, boolean isInterruptedByKill) {
        this.grace = grace;
        this.handoverGrace = Duration.ofSeconds(handoverSeconds);
        this.outageGrace = Duration.ofSeconds(outageSeconds);
        this.cleanUp = Duration.ofSeconds(cleanUpSeconds);
        this.isInterruptedByKill = isInterruptedByKill;
    }

    /**
     * Ask this after the start, because an application's recipe may return a service. The answer is never {@link #JOB}, because this
     * package knows no jobs, and their spec has its grace already.
     */
    public static WorkKind of(ChildSpec spec, @Nullable Child started) {
        if (started instanceof ServiceChild<?> service) {
            return service.kind();
        }
        return spec.start() instanceof ComponentRecipe ? COMPONENT : LOOP;
    }

    /** Empty if {@code spec} has a grace of its own, which then holds in a handover too. */
    public OptionalLong handoverGraceNanos(ChildSpec spec) {
        return hasOwnGrace(spec) ? OptionalLong.empty() : OptionalLong.of(handoverGrace.toNanos());
    }

    /** Gives {@code spec} each grace of this kind that it has not set itself. */
    public ChildSpec withGraces(ChildSpec spec) {
        return withOutageGrace(hasOwnGrace(spec) ? spec : spec.shutdown(grace));
    }

    private ChildSpec withOutageGrace(ChildSpec spec) {
        return spec.outageGrace(spec.outageGrace().orElse(outageGrace));
    }

    /** Only the object {@link Shutdown#DEFAULT} means "not set". Another grace of 5 s is the user's choice. */
    private static boolean hasOwnGrace(ChildSpec spec) {
        return !spec.shutdown().equals(Shutdown.DEFAULT);
    }
}
