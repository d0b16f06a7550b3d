package dev.highlander.jdbc.twin;

import static java.util.concurrent.TimeUnit.MINUTES;

import dev.highlander.jdbc.twin.Setup.Source;
import dev.highlander.lock.Subscription;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs one use on a new pool, as plain code or as a singleton's work, and collects the notes of all borrowers. */
final class Twin {
    /** @param repeat tells apart the notes of one borrower about the same subject */
    record Note(String borrower, String subject, int repeat) {
        boolean isOfRequest() {
            return borrower.startsWith("request");
        }
    }

    private final Server server;
    private final Source source;
    private final Supplier<Subscription> term;
    private final Connection other;
    private final Map<Note, String> notes = Collections.synchronizedMap(new LinkedHashMap<>());
    private final List<String> sessions = new ArrayList<>();

    /** @param term makes the current thread one of the singleton's */
    Twin(Server server, Source source, Supplier<Subscription> term, Connection other) {
        this.server = server;
        this.source = source;
        this.term = term;
        this.other = other;
    }

    /** The work gets a new session, then one that a request has used, and then one that it has used itself. */
    Map<Note, String> run(Use use) throws Exception {
        Borrower.execute(other, server.reset());
        try {
            work("first work", Thread.ofPlatform().daemon(), use);
            request("request after the first work");
            work(
                    "second work",
                    use.runsOnVirtualThreads()
                            ? Thread.ofVirtual()
                            : Thread.ofPlatform().daemon(),
                    use);
            work("third work", Thread.ofPlatform().daemon(), use);
            request("request after the third work");
            note("other session", "orders", Borrower.valueOf(other, "select id, bills from orders order by id"));
        } catch (TimeoutException e) {
            note("any work", "its end", "hangs");
        } finally {
            source.pool().close();
        }
        return new LinkedHashMap<>(notes);
    }

    private void work(String name, Thread.Builder threads, Use use) throws Exception {
        runOn(threads, () -> {
            Subscription lent = term.get();
            try (lent) {
                return borrow(name, source.forWork(), use.script());
            }
        });
    }

    private static void runOn(Thread.Builder threads, Callable<Borrower> borrow) throws Exception {
        FutureTask<Borrower> task = new FutureTask<>(borrow);
        threads.start(task);
        task.get(1, MINUTES);
    }

    /** A rollback follows each query, because one that fails would abort an open transaction. */
    private void request(String name) throws Exception {
        Consumer<Borrower> inspection = it -> {
            it.ask("settings", c -> c.getAutoCommit() + " " + c.getNetworkTimeout());
            server.state().forEach(query -> it.columns(query).rollback());
            it.ask("session", c -> numberOf(Borrower.valueOf(c, server.session())));
            it.ask("more settings", c -> c.isReadOnly() + " " + c.getTransactionIsolation());
            it.locks().ask("warnings", c -> Borrower.warnings(c.getWarnings())).rollback();
        };
        runOn(Thread.ofPlatform().daemon(), () -> borrow(name, source.forRequest(), inspection));
    }

    private Borrower borrow(String name, Callable<Connection> pool, Consumer<Borrower> script) throws Exception {
        Borrower borrower = new Borrower(server, pool.call(), other, (subject, value) -> note(name, subject, value));
        script.accept(borrower);
        return borrower.call("close", Connection::close);
    }

    /** Numbers the sessions in the order of their appearance, because their ids differ between the twins. */
    private int numberOf(String session) {
        if (!sessions.contains(session)) {
            sessions.add(session);
        }
        return sessions.indexOf(session) + 1;
    }

    private void note(String borrower, String subject, String value) {
        int repeat = 0;
        while (notes.putIfAbsent(new Note(borrower, subject, repeat), value) != null) {
            repeat++;
        }
    }
}
