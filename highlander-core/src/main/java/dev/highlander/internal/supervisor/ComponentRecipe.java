package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ManagedComponent;
import dev.highlander.supervisor.Start;
import dev.highlander.time.Time;
import java.util.concurrent.Callable;

/** A recipe for components. */
public record ComponentRecipe(String id, Callable<? extends ManagedComponent> factory) implements Start {
    @Override
    public Child start() throws Exception {
        return start(Time.system());
    }

    @Override
    public Child start(Time time) throws Exception {
        ManagedComponent component = factory.call();
        if (component == null) {
            throw new IllegalStateException("The factory of " + id + " returned null. Return a ManagedComponent.");
        }
        ComponentService service = new ComponentService(id, component, time);
        // The child exists before the work begins, because ChildRun stops the children that a failed start has left.
        Child child = ServiceChild.start(id, service, time, ChildThreads.of(time, id + "-stop"));
        service.startComponent();
        return child;
    }

    @Override
    public boolean diesWithProcess() {
        return true;
    }
}
