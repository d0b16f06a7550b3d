package dev.highlander.supervisor;

import dev.highlander.internal.supervisor.TreeRecipe;
import dev.highlander.internal.supervisor.TreeScope;
import dev.highlander.time.Time;
import java.util.Collection;

/** A recipe for supervisors. The start returns before the supervisor is up, so the supervisor can be stopped while it starts. */
record TreeStart(SupervisorSpec tree) implements TreeRecipe {
    @Override
    public Child start() {
        return start(tree.time());
    }

    @Override
    public Child start(Time time) {
        SupervisorRunner runner = new SupervisorRunner(tree, time, ChildRun.currentPermit(), TreeScope.current());
        ChildRun.announce(runner);
        runner.begin();
        return runner;
    }

    @Override
    public Collection<ChildSpec> children() {
        return tree.children();
    }
}
