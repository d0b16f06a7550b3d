package dev.highlander.postgres;

import dev.highlander.internal.access.DatabaseAccess;
import dev.highlander.internal.access.KeptConnection;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Subscription;
import dev.highlander.postgres.internal.job.PostgresJobRecords;
import dev.highlander.postgres.internal.session.LedgerNotes;
import dev.highlander.spi.LockService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The access of a visitor. It keeps one connection for keys, notes and messages, and another for the records of jobs. */
final class PostgresAccess implements DatabaseAccess {
    private final Visits server;
    private final Namespace namespace;
    private final KeyDirectory keys;

    /** These need no check, because they replace a dead connection by themselves. */
    private final KeptConnection<PostgresJobRecords> records =
            new KeptConnection<>(System::nanoTime, _ -> true, PostgresJobRecords::close);

    private final List<Subscription> keeping;

    PostgresAccess(Visits server, Namespace namespace, KeyDirectory keys) {
        this.server = server;
        this.namespace = namespace;
        this.keys = keys;
        this.keeping = List.of(server.keep(), records.keep());
    }

    @Override
    public KeyDirectory keys() {
        return keys;
    }

    @Override
    public Optional<Map<String, String>> notes() {
        return new PostgresNotes(namespace, server).reading().flatMap(LedgerNotes.Reading::notes);
    }

    @Override
    public <T> T withJobRecords(Function<JobRecords, T> work) {
        try (KeptConnection<PostgresJobRecords>.Use use =
                records.use(() -> new PostgresJobRecords(server.connector(), namespace))) {
            return work.apply(use.connection());
        }
    }

    @Override
    public <T> T withMessages(LockService.Visit<T> exchange) throws InterruptedException {
        try {
            return PostgresMessages.exchange(server, namespace, exchange);
        } catch (LocksUnavailableException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw e;
        }
    }

    @Override
    public void stopKeeping() {
        keeping.forEach(Subscription::close);
    }
}
