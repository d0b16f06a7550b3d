package dev.highlander.sample.cdi;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.lock.Locks;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import org.jspecify.annotations.Nullable;

/** Runs on one instance of an application that has a CDI container. */
// guide
@ApplicationScoped
public class MailRelay {
    @Inject
    Locks locks;

    private @Nullable Singleton relay;

    void start(@Observes @Initialized(ApplicationScoped.class) Object event) {
        Highlander highlander = Highlander.with(locks).withoutShutdownHook();
        relay = highlander.start(highlander.task("mail-relay", this::loop));
    }

    void stop(@Observes @BeforeDestroyed(ApplicationScoped.class) Object event) {
        if (relay != null) {
            relay.close();
        }
    }

    void loop(Term term) throws InterruptedException {
        while (true) {
            term.ensureHeld();
            // send the next mail, and take any connection from a TermDataSource
            Thread.sleep(1000);
        }
    }
}
// end
