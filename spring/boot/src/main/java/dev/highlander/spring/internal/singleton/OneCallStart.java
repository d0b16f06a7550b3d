package dev.highlander.spring.internal.singleton;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.Start;
import dev.highlander.time.Time;

/**
 * A recipe for something that one call sets going: a lifecycle bean, or the listeners of an event. Spring does not promise that
 * nothing runs after such a call has failed. So it is stopped then, and its key is kept until it is down.
 *
 * @param <S> what runs
 * @param id the id of the child
 * @param service stops it. Its own start sets nothing going
 * @param begin sets it going
 */
public record OneCallStart<S>(String id, Service<S> service, Runnable begin) implements Start {
    @Override
    public Child start() throws Exception {
        return start(Time.system());
    }

    @Override
    public Child start(Time time) throws Exception {
        // Made first, because Highlander stops the children that a failed start has made.
        Child child = ChildSpec.service(id, service).start().start(time);
        begin.run();
        return child;
    }

    @Override
    public boolean diesWithProcess() {
        return true;
    }
}
