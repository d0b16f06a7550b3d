package dev.highlander.postgres;

import dev.highlander.lock.Namespace;
import dev.highlander.lock.Notes;
import dev.highlander.lock.Subscription;
import dev.highlander.postgres.internal.session.LedgerAdmission;
import dev.highlander.postgres.internal.session.LedgerNotes;
import dev.highlander.postgres.internal.session.LedgerNotes.Reading;
import dev.highlander.postgres.internal.session.LedgerProblems;
import dev.highlander.postgres.internal.session.PoolRights;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.RefusedException;
import dev.highlander.postgres.internal.session.SideTables;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The notes of a namespace, for a program that is not a node, such as a command for operators. They are in a table beside
 * the ledger. All methods block, and each makes a connection of its own. If the server can't be asked, {@link #load} and
 * {@link #replace} complete with an {@link UnavailableException}, and the other methods throw it.
 */
public final class PostgresNotes implements Notes {
    private final Server server;
    private final Namespace namespace;

    /** Provides a connection for a question, and turns its failure into an {@link UnavailableException}. */
    interface Server {
        <T> T ask(Visits.Question<T> question);
    }

    private interface Work<T> {
        T with(LedgerNotes notes) throws SQLException, RefusedException;
    }

    public PostgresNotes(DatabaseUrl url, Namespace namespace) {
        this(namespace, Visits.to(url, "highlander-notes"));
    }

    PostgresNotes(Namespace namespace, Server server) {
        this.server = server;
        this.namespace = namespace;
    }

    /**
     * The statements that make this table alone. {@link PostgresLedger#tables} has all tables.
     *
     * @param schema the schema of the ledger
     * @param roles the roles that may use the table, besides its owner
     */
    public static List<String> schema(String schema, Collection<String> roles) {
        return SideTables.NOTES.statements(schema, roles);
    }

    /** {@inheritDoc} A note is not kept if the namespace has no ledger, or if this role may not write notes. */
    @Override
    public CompletionStage<Boolean> keep(String id, String text) {
        return CompletableFuture.completedStage(
                with(notes -> notes.keep(id, text)).orElse(false));
    }

    @Override
    public CompletionStage<Boolean> replace(String id, String expected, String text) {
        return staged(() -> with(notes -> notes.replace(id, expected, text))
                .orElseThrow(() -> new UnavailableException(LedgerProblems.noNotes(namespace), null)));
    }

    /** {@inheritDoc} There is no place for notes without a ledger, or if their table is missing and this role may not create it. */
    @Override
    public CompletionStage<Optional<Map<String, String>>> load() {
        return staged(() -> reading().flatMap(Reading::notes));
    }

    /**
     * Reads all notes, by their ids; empty if the namespace has no ledger.
     *
     * @throws UnavailableException also if there may be notes that this role can't read
     */
    public Optional<Map<String, String>> read() {
        return reading().map(reading -> reading.notes().orElse(Map.of()));
    }

    Optional<Reading> reading() {
        return with(notes -> notes.read(Query.VISITOR_LOCK_MILLIS));
    }

    /** Passes the current notes to {@code listener} once, before this method returns. */
    @Override
    public Subscription listen(Consumer<Map<String, String>> listener) {
        listener.accept(read().orElse(Map.of()));
        return () -> {};
    }

    private static <T> CompletionStage<T> staged(Supplier<T> work) {
        try {
            return CompletableFuture.completedStage(work.get());
        } catch (UnavailableException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private <T> Optional<T> with(Work<T> work) {
        return server.ask(link -> {
            LedgerAdmission.Found ledger = LedgerAdmission.only(link.connection(), namespace);
            return ledger == null
                    ? Optional.empty()
                    : Optional.of(work.with(new LedgerNotes(
                            link.connection(), ledger.table(), namespace, PoolRights.NONE, Query.VISITOR_LOCK_MILLIS)));
        });
    }
}
