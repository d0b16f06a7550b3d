package dev.highlander.supervisor;

import dev.highlander.internal.supervisor.TreeScope;
import java.time.Duration;

/** Rules G5 to G7 of {@code proof/spec/reservation.md}, each with one mistake. */
public enum TreeMutant {
    NONE,
    INHERITS_NOTHING,
    KILLS_AFTER_SHARE,
    SPARES_ALL,
    ASKS_ALL_AT_ONCE,
    ASKS_AFTER_END,
    RESTART_IS_SHUTDOWN,
    SHUTDOWN_IS_RESTART;

    public ChildSpec tree(String id, SupervisorSpec children) {
        ChildSpec tree =
                ChildSpec.tree(id, children.wiring(() -> 0, (policy, traits) -> new SupervisorMachine(policy, traits) {
                    @Override
                    long sparedUntil(ChildState child) {
                        return switch (TreeMutant.this) {
                            case KILLS_AFTER_SHARE -> Long.MIN_VALUE;
                            case SPARES_ALL ->
                                this.children.all(any -> true).stream()
                                        .mapToLong(super::sparedUntil)
                                        .max()
                                        .orElseThrow();
                            default -> super.sparedUntil(child);
                        };
                    }

                    @Override
                    long share(long left) {
                        return TreeMutant.this == ASKS_ALL_AT_ONCE ? 0 : super.share(left);
                    }

                    @Override
                    ChildState nextToStop() {
                        boolean waits = TreeMutant.this == ASKS_AFTER_END && this.children.any(child -> child.isSpared);
                        return waits ? null : super.nextToStop();
                    }
                }));
        return this == INHERITS_NOTHING ? tree.outageGrace(Duration.ZERO) : tree;
    }

    /** Gives a wrapped singleton a scope that always or never shuts down. */
    public ChildSpec wrapper(ChildSpec wrapped) {
        if (this != RESTART_IS_SHUTDOWN && this != SHUTDOWN_IS_RESTART) {
            return wrapped;
        }
        TreeScope scope = TreeScope.ofRootSupervisor();
        if (this == RESTART_IS_SHUTDOWN) {
            scope.beginShutdown();
        }
        return wrapped.start(() -> scope.start(wrapped.start()::start));
    }
}
