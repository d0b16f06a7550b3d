package com.example;

import dev.highlander.Highlander;
import dev.highlander.Term;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;

/** Relays mail on one instance of the application. */
// guide
@ApplicationScoped
public class MailRelay {
    @Inject
    Mails mails;

    void start(@Observes StartupEvent event, Highlander highlander) {
        highlander.run("mail-relay", this::loop);
    }

    void loop(Term term) throws Exception {
        while (true) {
            term.ensureHeld(); // throws when another instance may have taken over
            mails.sendNext(term);
            Thread.sleep(1000);
        }
    }
}
// end
