package dev.highlander.internal.singleton.hints;

import dev.highlander.Standstill;
import dev.highlander.internal.placement.Placement;
import java.util.List;
import java.util.Optional;

/** The role of a job that runs only where the shared key of its {@link SameMachineGroup} is held. */
final class FollowerRole extends Role {
    private final SameMachineGroup group;

    FollowerRole(SameMachineGroup group, RoleOwner owner) {
        super(owner, Placement.ANYWHERE);
        this.group = group;
    }

    @Override
    void opened() {
        group.opened(owner);
    }

    @Override
    void stateChanged() {
        group.changed(owner);
    }

    /** Only a pause counts here, because the group decides when a drain stops the job. */
    @Override
    boolean mayNotRun() {
        return !group.admits(view.key())
                || owner.standstill()
                        .filter(what -> what.kind() == Standstill.Kind.KEY)
                        .isPresent();
    }

    @Override
    Optional<String> hindrance() {
        return group.isHere()
                ? Optional.empty()
                : Optional.of("The job runs only where the key " + group.key() + " is held, and moves with that key.");
    }

    @Override
    List<String> awaitedJobs() {
        boolean goesOn = group.plan().waits() && !mayNotRun();
        return goesOn ? List.of() : super.awaitedJobs();
    }
}
