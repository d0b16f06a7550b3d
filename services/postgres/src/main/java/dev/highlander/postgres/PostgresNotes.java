package dev.highlander.postgres;

import dev.highlander.lock.Namespace;
import dev.highlander.lock.Notes;
import dev.highlander.lock.Subscription;
import dev.highlander.postgres.internal.session.LedgerAdmission;
import dev.highlander.postgres.internal.session.LedgerNotes;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.SideTables;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The notes of a namespace, for a program that is not a node, such as a command for operators. They are in a table beside
 * the ledger. All methods block, and each makes a connection of its own. They throw {@link UnavailableException} if the
 * server can't be asked.
 */
public final class PostgresNotes implements Notes {
    private final DatabaseUrl url;
    private final Namespace namespace;

    private interface Work<T> {
        T with(LedgerNotes notes) throws SQLException;
    }

    public PostgresNotes(DatabaseUrl url, Namespace namespace) {
        this.url = url;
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

    /** Reads all notes, by their ids; empty if the namespace has no ledger. */
    public Optional<Map<String, String>> read() {
        return with(LedgerNotes::read);
    }

    /** Passes the current notes to {@code listener} once, before this method returns. */
    @Override
    public Subscription listen(Consumer<Map<String, String>> listener) {
        listener.accept(read().orElse(Map.of()));
        return () -> {};
    }

    private <T> Optional<T> with(Work<T> work) {
        return Visits.ask(url, "highlander-notes", link -> {
            List<LedgerAdmission.Found> ledgers = LedgerAdmission.all(link.connection(), namespace);
            return ledgers.isEmpty()
                    ? Optional.empty()
                    : Optional.of(work.with(new LedgerNotes(
                            link.connection(), ledgers.get(0).table(), namespace, Query.VISITOR_LOCK_MILLIS)));
        });
    }
}
