package dev.highlander.guide;

import dev.highlander.Term;
import dev.highlander.supervisor.ManagedComponent;

class OrderReceiver implements ManagedComponent {
    private Term term;

    @Override
    public synchronized void start() {
        term = Term.current().orElseThrow();
    }

    @Override
    public synchronized void stop() { // waits for the request in progress
        term = null;
    }

    /** Returns false if the caller should try again. */
    synchronized boolean accept(String order) {
        if (term == null || !term.isHeld()) {
            return false;
        }
        System.out.println("storing " + order + " with token " + term.token());
        return true;
    }
}
