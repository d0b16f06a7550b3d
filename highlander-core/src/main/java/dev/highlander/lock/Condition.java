package dev.highlander.lock;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a lock service.
 *
 * @param phase the phase of its connection
 * @param problem the present problem. A refused service always has one. While connecting, it is the reason why the last
 *     attempt failed. While ready, it asks for a change of the configuration, although claims are granted
 */
public record Condition(Phase phase, Optional<Problem> problem) {
    /** The problem code of a service that is connected, but grants keys only once no earlier holder's child can still run. */
    private static final String FIRST_WAIT = "FIRST_WAIT";

    /** The phases of a lock service. */
    public enum Phase {
        /** The service is not connected, and keeps trying. */
        CONNECTING,
        /** The service is connected, and grants claims. */
        READY,
        /** The server can't be relied on, or refuses this node. The service tries again at long intervals. */
        REFUSED,
        /** The owner has closed the service for good. */
        CLOSED
    }

    public static Condition connecting() {
        return new Condition(Phase.CONNECTING, Optional.empty());
    }

    public static Condition connecting(Problem last) {
        return new Condition(Phase.CONNECTING, Optional.of(last));
    }

    public static Condition ready() {
        return new Condition(Phase.READY, Optional.empty());
    }

    public static Condition refused(Problem why) {
        return new Condition(Phase.REFUSED, Optional.of(why));
    }

    public static Condition closed() {
        return new Condition(Phase.CLOSED, Optional.empty());
    }

    /** Whether the service is connected, and grants claims now or after its first wait. */
    public boolean isReached() {
        return phase == Phase.READY
                || problem.filter(why -> why.code().equals(FIRST_WAIT)).isPresent();
    }

    /**
     * A problem of a lock service, with its remedy.
     *
     * @param code a stable name, such as {@code POOLER}
     * @param what what is wrong, in a sentence
     * @param remedy what to do, in a sentence
     */
    public record Problem(String code, String what, String remedy) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Problem problem
                    && Objects.equals(problem.code, code)
                    && Objects.equals(problem.what, what)
                    && Objects.equals(problem.remedy, remedy);
        }

        @Override
        public int hashCode() {
            return Objects.hash(code, what, remedy);
        }

        @Override
        public String toString() {
            return what + " " + remedy + " [" + code + "]";
        }
    }
}
