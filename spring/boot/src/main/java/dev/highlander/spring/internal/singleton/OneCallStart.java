package dev.highlander.spring.internal.singleton;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.Start;
import dev.highlander.time.Time;

/**
 * Starts work by a single call: a lifecycle bean, or the listeners of an event. Part of the work may still run after that call
 * has failed. So the work is then stopped, and its key is kept until it has ended.
 *
 * @param <S> the object that runs
 * @param id the id of the child
 * @param service stops the work. Its own {@code start} does not start the work
 * @param begin starts the work
 */
public record OneCallStart<S>(String id, Service<S> service, Runnable begin) implements Start {
    @Override
    public Child start() throws Exception {
        return start(Time.system());
    }

    @Override
    public Child start(Time time) throws Exception {
        // The child is created first, because Highlander stops the children that a failed start has created.
        Child child = ChildSpec.service(id, service).start().start(time);
        begin.run();
        return child;
    }

    @Override
    public boolean diesWithProcess() {
        return true;
    }
}
