package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Locks;

public class MailRelay {
    public static void main(String[] args) {
        try (Locks locks = JdbcLocks.builder()
                .url("jdbc:mariadb://db.example/app")
                .user("app")
                .password(System.getenv("DB_PASSWORD"))
                .connect()) {
            Highlander highlander = Highlander.with(locks);
            Singleton relay = highlander.start(highlander.task("mail-relay", MailRelay::relay));
            relay.closed().toCompletableFuture().join();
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
