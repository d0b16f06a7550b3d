import dev.highlander.Highlander;
import dev.highlander.Term;

public class MailRelay {
    static void main() throws InterruptedException {
        try (Highlander highlander = Highlander.connect(System.getenv("DATABASE_URL"))) {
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
