package dev.highlander.internal.supervisor;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.Start;
import dev.highlander.time.Time;

/**
 * A recipe for services.
 *
 * @param <S> the object that a start returns
 */
public record ServiceStart<S>(String id, Service<S> service) implements Start {
    @Override
    public Child start() throws Exception {
        return ServiceChild.start(id, service, Time.system(), Daemons.factory(id + "-stop"));
    }

    @Override
    public Child start(Time time) throws Exception {
        return ServiceChild.start(id, service, time, ChildThreads.of(time, id + "-stop"));
    }

    @Override
    public boolean diesWithProcess() {
        return true;
    }
}
