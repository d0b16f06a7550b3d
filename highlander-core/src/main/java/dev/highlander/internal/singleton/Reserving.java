package dev.highlander.internal.singleton;

import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.reservation.OutageGrace;
import dev.highlander.internal.reservation.ReservedHold;
import dev.highlander.internal.reservation.UnreservedReason;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.internal.supervisor.TreeScope;
import dev.highlander.lock.Hold;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.ChildType;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** This class reserves a singleton's key for the stop of its child. {@link ForRuns} reserves it for the runs of jobs instead. */
sealed class Reserving {
    final SingletonRunner runner;
    private final Function<ChildSpec, Optional<OutageGrace>> outageGraces;

    /** The child's own, or else the longest in its tree during the latest term. */
    volatile Optional<OutageGrace> outageGrace;

    private Reserving(SingletonRunner runner, Function<ChildSpec, Optional<OutageGrace>> outageGraces) {
        this.runner = runner;
        this.outageGraces = outageGraces;
        this.outageGrace = outageGraces.apply(runner.spec());
    }

    static Reserving of(SingletonRunner runner, Function<ChildSpec, Optional<OutageGrace>> outageGraces) {
        return runner.jobs().isEmpty() ? new Reserving(runner, outageGraces) : new ForRuns(runner);
    }

    /** Whether an earlier copy may have left the key reserved. A tree knows its outage grace only once its children start. */
    boolean mayBeReserved() {
        return runner.reservedHold().isPresent() && (reservesKey() || isForStop());
    }

    /** Whether the child has more than the usual time after a lost key. */
    boolean reservesKey() {
        return outageGrace.isPresent();
    }

    boolean isForStop() {
        return outageGrace.isPresent() || runner.spec().type() == ChildType.SUPERVISOR;
    }

    /** Zero unless {@code hold} has reserved its key for the child's stop. */
    long outageGraceNanosUnder(Hold hold) {
        Optional<OutageGrace> grace = outageGrace;
        return grace.isPresent() ? grace.get().graceNanosUnder(hold) : 0;
    }

    /** Says what would have given a stuck child more time. */
    String advice() {
        return runner.reservedHold()
                .map(hold -> outageGrace
                        .map(grace -> grace.adviceWhenStuck(hold))
                        .orElse(UnreservedReason.NO_JOB.advice("")))
                .orElse("An outageGrace has no effect here. " + UnreservedReason.UNSUPPORTED.advice(""));
    }

    /** Says why an outage would stop the child although it should not. Ask this only while there is a child. */
    Optional<UnreservedWarning> exposure(ReservedHold hold) {
        return outageGrace.flatMap(grace -> grace.unreservedWarning(hold));
    }

    /** The first child of a term is starting. */
    void termBegins(Hold hold) {
        if (runner.spec().outageGrace().isEmpty()) {
            outageGrace = Optional.empty(); // a tree that is built from its term may have other children now
        } else if (outageGrace.isPresent()) {
            outageGrace.get().reserve(hold);
        }
    }

    /** Rule G5: reserves the key for a child that is starting in this singleton's tree. */
    void inherit(ChildSpec inner) {
        TreeScope outer = runner.outerScope;
        if (outer != null) {
            outer.requestOutageGrace(inner);
        }
        outageGraces
                .apply(inner)
                .ifPresent(wanted -> runner.decisions().execute(() -> {
                    Hold hold = runner.holdOfChild();
                    if (hold != null && outageGrace.isPresent()) {
                        outageGrace.get().raiseTo(wanted, hold);
                    } else if (hold != null) {
                        outageGrace = Optional.of(wanted);
                        wanted.reserve(hold);
                    }
                }));
    }

    /** Warns if the child opens {@code inner} as a singleton that needs more time to stop than the child has. */
    void checkNested(ChildSpec inner) {
        Duration limit = outageGrace.map(OutageGrace::length).orElse(Duration.ZERO);
        runner.reporter().checkOutageGrace(inner, limit);
    }

    /** Runs {@code then} once the outcomes of killed runs are stored. Returns false instead if there is nothing to wait for. */
    boolean awaitsOutcomes(Runnable then) {
        return false;
    }

    private static final class ForRuns extends Reserving {
        /** The jobs of a key share their settings. */
        private final OpenJob job;

        ForRuns(SingletonRunner runner) {
            super(runner, any -> Optional.empty());
            job = runner.jobs().get(0);
        }

        @Override
        boolean reservesKey() {
            return true;
        }

        @Override
        String advice() {
            return runner.reservedHold()
                    .map(hold -> hold.advice(job.outlast().setting(), job.storesRecords()))
                    .orElse(UnreservedReason.UNSUPPORTED.advice(""));
        }

        @Override
        Optional<UnreservedWarning> exposure(ReservedHold hold) {
            Optional<String> problem =
                    job.storesRecords() ? Optional.empty() : job.status().problem();
            return hold.exposure(job.outlast().setting(), job.storesRecords(), problem);
        }

        @Override
        void checkNested(ChildSpec inner) {}

        @Override
        boolean awaitsOutcomes(Runnable then) {
            CompletableFuture<Void> over = new CompletableFuture<>();
            var unused = over.thenRun(then);
            long end = Time.plus(runner.locks().time().nanos(), runner.lease().margin());
            runner.decisions().at(end, () -> over.complete(null));
            job.afterWrites(() -> runner.decisions().execute(() -> over.complete(null)));
            return true;
        }
    }
}
