package dev.highlander.jdbc.internal.session;

import dev.highlander.internal.shared.ConditionalReads;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.jdbc.internal.session.JobLink.Work;
import dev.highlander.jdbc.internal.sql.JobTable;
import dev.highlander.jdbc.internal.sql.Problems;
import dev.highlander.jdbc.internal.sql.RefusedException;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.NoteBoard;
import dev.highlander.spi.OutputStore;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The records of jobs in the table {@code highlander_job}, and their output. A node and a visitor reach the table in different ways. */
public abstract class TableJobRecords implements JobRecords, ConditionalReads, KeyShelf, OutputStore.Source {

    TableJobRecords() {}

    /** Returns records that use an open table of the database {@code where}. */
    public static TableJobRecords ofVisitor(JobTable open, String where) {
        return new TableJobRecords() {
            @Override
            public Optional<Problem> absence() {
                return call(table -> table.absence(true), _ -> true);
            }

            @Override
            public Problem forWriter(Problem absence) {
                return call(JobTable::refusalOfWrites, _ -> true).orElse(absence);
            }

            @Override
            <T> T call(Work<T> work, Predicate<T> isCertainAfterFailure) {
                try {
                    return work.on(open);
                } catch (RefusedException e) {
                    throw new LocksUnavailableException(e.problem().toString(), e);
                } catch (SQLException e) {
                    throw new LocksUnavailableException(Problems.of(e, where).toString(), e);
                }
            }
        };
    }

    /** {@code isCertainAfterFailure} tells whether the result of a second attempt counts, although the first may have had an effect. */
    abstract <T> T call(Work<T> work, Predicate<T> isCertainAfterFailure);

    @Override
    public Map<String, String> read(Collection<String> ids) {
        return ids.isEmpty() ? Map.of() : call(table -> table.read(ids), _ -> true);
    }

    @Override
    public Map<String, String> reread(Map<String, String> known) {
        return call(table -> table.reread(known), _ -> true);
    }

    @Override
    public Map<String, String> readAll() {
        return call(JobTable::readAll, _ -> true);
    }

    /** A second attempt that finds another text proves nothing, because the first attempt may have written it. */
    @Override
    public boolean replace(String id, String expected, String text) {
        NoteBoard.check(id, text);
        return call(table -> table.replace(id, expected, text), written -> written);
    }

    @Override
    public Map<String, String> readKeyRecords() {
        return call(JobTable::readKeyRecords, _ -> true);
    }

    @Override
    public boolean replaceKeyRecord(String id, String expected, String text) {
        return call(table -> table.replaceKeyRecord(id, expected, text), written -> written);
    }

    @Override
    public Optional<OutputStore> outputs() {
        return Optional.of(new Outputs());
    }

    private final class Outputs implements OutputStore {
        @Override
        public String version(Key key) {
            return call(table -> table.outputs().version(key), _ -> true);
        }

        @Override
        public boolean replace(Key key, String expected, String version, byte[] content) {
            return call(table -> table.outputs().replace(key, expected, version, content, Instant.now()), _ -> true);
        }

        @Override
        public Optional<byte[]> read(Key key) {
            return call(table -> table.outputs().read(key), _ -> true);
        }

        @Override
        public void remove(Key key) {
            var _ = call(table -> table.outputs().remove(key), _ -> true);
        }

        @Override
        public void retain(Collection<Key> keys) {
            var _ = call(table -> table.outputs().retain(keys, Instant.now()), _ -> true);
        }
    }
}
