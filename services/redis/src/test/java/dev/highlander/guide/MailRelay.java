package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.Term;

public class MailRelay {
    public static void main(String[] args) throws InterruptedException {
        try (Highlander highlander = Highlander.connect("redis://localhost?servers=1")) {
            highlander.run("mail-relay", MailRelay::relay).await();
        }
    }

    /** Runs on one node at a time. An interrupt asks it to end. */
    static void relay(Term term) throws InterruptedException {
        while (true) {
            term.ensureHeld(); // throws when another node may have taken over
            System.out.println("relaying mail, token " + term.token());
            Thread.sleep(1000);
        }
    }
}
