package dev.highlander.jdbc.internal.sql;

import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.protocol.Reply.NodeRow;
import dev.highlander.jdbc.internal.protocol.Reply.TextRow;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.protocol.Request.Tokens;
import dev.highlander.jdbc.internal.protocol.Server;
import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Executes requests on one connection. */
public final class Tables {
    private static final long MILLI = 1_000_000L;
    private static final int MAX_NODE_LENGTH = 200;
    private static final int MAX_KEY_LENGTH = 1000;

    private final Statements statements;
    private final Identity identity;
    private final TableSql sql;
    private final Admission admission;
    private final Optional<SqliteFile> file;
    private final OtherAuthorities others;
    private final NoteTable notes;
    private final AnnouncementTable announcements;
    private final ReservationTable reservations;
    /** The id of the namespace in the tables of messages and notes. */
    private final String namespace;
    /** Whether this user may read the tables of messages and notes, by table name. */
    private final Map<String, Boolean> readable = new HashMap<>();

    private @Nullable TableLocation location;

    /** A row of {@link TableSql#read}. {@code life} is null unless the holder has a row. */
    record KeyRow(
            String key, long token, String name, @Nullable String life, String holder) {
        static KeyRow read(ResultSet row) throws SQLException {
            return new KeyRow(
                    row.getString(1),
                    row.getLong(2),
                    AsciiText.read(row.getString(3)),
                    row.getString(4),
                    row.getString(5));
        }
    }

    /** Prepares a connection that was just opened. */
    public Tables(Connection connection, Identity identity, Time time) throws SQLException, RefusedException {
        this.statements = Statements.on(connection, identity.lease(), identity.schema(), identity.isPortable());
        this.identity = identity;
        this.admission = new Admission(connection, statements, identity, time);
        this.sql = admission.sql();
        this.file = SqliteFile.of(connection, statements);
        this.others = new OtherAuthorities(statements, identity, time);
        this.namespace = KeyId.of(identity.namespace());
        this.notes = new NoteTable(statements, namespace);
        this.announcements = new AnnouncementTable(statements);
        this.reservations = new ReservationTable(statements, identity.namespace());
    }

    /** The warning that Highlander is not tested on this database, or null. */
    public @Nullable Problem untested() {
        return admission.untested();
    }

    /** The place of the tables. Null before the first {@link Request.ReadServer} on this connection. */
    public @Nullable TableLocation place() {
        return location;
    }

    /** The latest finding of this connection about the rights on reservations; null if it has none. */
    public ReservationTable.@Nullable Rights rights() {
        return reservations.rights();
    }

    /** Returns the most important problem that an operator should fix, although requests succeed. */
    public Optional<Problem> warning() {
        return others.warning()
                .or(admission::warning)
                .or(() -> readable.entrySet().stream()
                        .filter(table -> !table.getValue())
                        .findFirst()
                        .map(table -> Problems.hintsUnreadable(table.getKey())))
                .or(announcements::warning);
    }

    /** Returns the reply to a request: {@link Reply.Undone} if the database has rolled it back. */
    public Reply execute(Request request) throws SQLException, RefusedException {
        if (file.isPresent()) {
            file.get().checkInPlace();
        }
        try {
            return reply(request);
        } catch (SQLException e) {
            if (Errors.meaningOf(e) == Errors.Meaning.UNDONE) {
                return new Reply.Undone();
            }
            if (Errors.isDuplicate(e) && request instanceof Request.CreateAndFindFree) {
                return new Reply.Undone(); // another node has created one of the rows, which the next attempt finds
            }
            if (Errors.isDuplicate(e) && request instanceof Request.Announce) {
                return new Reply.Rows(0); // a late announcement has created one of the rows
            }
            if (Errors.isDuplicate(e) && request instanceof Request.Say) {
                return new Reply.Rows(0); // the first attempt succeeded, and only its reply was lost
            }
            if (!(request instanceof Request.ReadServer) && statements.lacksTable(e)) {
                admission.admit(); // otherwise a node without a key would never get its tables back
            }
            throw e;
        }
    }

    private Reply reply(Request request) throws SQLException, RefusedException {
        if (request instanceof Request.ReadServer) {
            return new Reply.ServerRead(admitAndLocate());
        } else if (request instanceof Request.Enter enter) {
            String name = AsciiText.write(identity.name(), MAX_NODE_LENGTH);
            return rows(Sql.of(
                    TableSql.ENTER, enter.life(), identity.lease().length().toMillis(), name));
        } else if (request instanceof Request.Beat beat) {
            return rows(sql.beat(beat));
        } else if (request instanceof Request.Poll) {
            return poll();
        } else if (request instanceof Request.Fence fence) {
            // A visitor needs no key, and the row of a dead node is the only place that has its name.
            return identity.name().equals(TableDirectory.VISITOR)
                    ? new Reply.Rows(0)
                    : rows(Sql.of(TableSql.FENCE, fence.life(), fence.beat()));
        } else if (request instanceof Request.Leave leave) {
            return leave(leave.life());
        } else if (request instanceof Request.CreateAndFindFree find) {
            return find(find.keys());
        } else if (request instanceof Request.Take take) {
            return take(take);
        } else if (request instanceof Request.Release release) {
            return rows(TableSql.release(release.life(), release.keys()));
        } else if (request instanceof Request.Announce announce) {
            return new Reply.Rows(announcements.write(announce));
        } else if (request instanceof Request.ReadTerms read) {
            return new Reply.Terms(announcements.read(read.keys()));
        } else if (request instanceof Request.Free free) {
            return rows(TableSql.release(free.life(), free.keys()));
        } else if (request instanceof Request.Count count) {
            admission.checkAgain();
            retryUnreadable();
            checkRights();
            if (announcements.warning().isPresent()) {
                announcements.probe();
            }
            return statements
                    .query(Sql.of(TableSql.COUNT, count.life()), row -> new Reply.Rows(row.getLong(1)))
                    .get(0);
        } else if (request instanceof Request.ReadOwn own) {
            return new Reply.Keys(statements.queryMap(statements.onPrimary(sql.readOwn(own)), row -> row.getLong(2)));
        } else if (request instanceof Request.Settle settle) {
            return rows(Sql.of(sql.settle(), settle.incarnation(), settle.incarnation()));
        } else if (request instanceof Request.Say say) {
            return new Reply.Rows(hasTexts() ? statements.insert(TableSql.say(say, namespace)) : 0);
        } else if (request instanceof Request.Hear) {
            return new Reply.Texts(statements.query(
                    Sql.of(TableSql.HEAR, namespace),
                    row -> new TextRow(row.getString(1), row.getLong(2), row.getString(3))));
        } else if (request instanceof Request.Forget forget) {
            return rows(Sql.of(TableSql.FORGET, forget.sender(), forget.upTo()));
        } else if (request instanceof Request.Keep keep) {
            return keep(keep);
        } else if (request instanceof Request.Replace replace) {
            return new Reply.Rows(notes.replace(replace.id(), replace.expected(), replace.text()) ? 1 : 0);
        } else if (request instanceof Request.ReadReservations read) {
            return reservations.read(read.ids());
        } else if (request instanceof Request.ReplaceReservation replace) {
            return reservations.replace(replace.id(), replace.expected(), replace.text());
        } else if (request instanceof Request.ReadUnmarked) {
            return unmarked();
        } else if (request instanceof Request.ReadBusySessions) {
            return new BusySessionFinder(statements).busySessions();
        } else if (request instanceof Request.ReadSilentTransactions read) {
            return new BusySessionFinder(statements).silentTransactions(read.silenceMillis());
        } else if (request instanceof Request.AskAboutSession ask) {
            return new Reply.AboutSession(
                    ask.servers().answer(ask.question(), new BusySessionFinder(statements)::answer));
        } else if (request instanceof Request.Load) {
            return load();
        } else if (request instanceof Request.CountJobs) {
            return new Reply.Rows(new JobTable(statements, identity.namespace(), true).countUsable());
        } else if (request instanceof Request.ReadNotes) {
            return recall();
        } else if (request instanceof Request.Ask ask) {
            return new Reply.Held(
                    statements
                            .query(Sql.of(TableSql.ASK, ask.key()), row -> holder(row.getString(1), row.getLong(2)))
                            .stream()
                            .findFirst());
        }
        throw new IllegalArgumentException("No statement for " + request + ".");
    }

    /** The deletion frees all keys of the life. They are cleared afterwards, because a key that names a missing life looks like a death. */
    private Reply leave(String life) throws SQLException {
        long deleted = statements.update(Sql.of(TableSql.LEAVE, life));
        if (deleted > 0
                && statements
                                .query(Sql.of(TableSql.COUNT, life), row -> row.getLong(1))
                                .get(0)
                        > 0) {
            statements.update(Sql.of(TableSql.CLEAR, life));
        }
        return new Reply.Rows(deleted);
    }

    private Server admitAndLocate() throws SQLException, RefusedException {
        Server server = admission.admit();
        if (location == null && identity.listens()) {
            announcements.probe();
        }
        location = new TableLocation(
                statements.dialect(),
                location == null ? statements.fullPrefix() : location.prefix(),
                server.incarnation(),
                admission.storeIdentity());
        return server;
    }

    /** Finds the {@link #rights}. Each {@link Request.Count} does that too. */
    public void checkRights() throws SQLException {
        if (!identity.name().equals(TableDirectory.VISITOR)) {
            reservations.checkRights();
        }
    }

    private Reply unmarked() throws SQLException {
        Map<NodeRow, String> names = new HashMap<>();
        for (var node : statements.query(
                statements.onPrimary(Sql.of(TableSql.POLL_WITH_NAMES)),
                row -> Map.entry(nodeRow(row), AsciiText.read(row.getString(5))))) {
            NodeRow row = node.getKey();
            boolean isMarked = LifeId.isMarked(row.life()) && row.freed() >= 0;
            if (!isMarked
                    && LifeId.mayBeOf(row.life(), identity.namespace())
                    && !node.getValue().equals(TableDirectory.VISITOR)) {
                names.put(row, node.getValue());
            }
        }
        return new Reply.Unmarked(names);
    }

    private Reply poll() throws SQLException {
        if (!hasTexts()) {
            return new Reply.Nodes(statements.query(Sql.of(TableSql.POLL), Tables::nodeRow), 0);
        }
        List<Map.Entry<NodeRow, Long>> rows = statements.query(
                Sql.of(TableSql.POLL_WITH_TEXTS, namespace), row -> Map.entry(nodeRow(row), row.getLong(5)));
        return new Reply.Nodes(
                rows.stream().map(Map.Entry::getKey).toList(),
                rows.isEmpty() ? 0 : rows.get(0).getValue());
    }

    /** Reads the first four columns, which are those of {@link TableSql#POLL}. */
    static NodeRow nodeRow(ResultSet row) throws SQLException {
        return new NodeRow(row.getString(1), row.getLong(2), row.getLong(3), row.getLong(4) * MILLI);
    }

    private boolean hasTexts() throws SQLException {
        return mayRead("highlander_message");
    }

    private boolean mayRead(String table) throws SQLException {
        Boolean known = readable.get(table);
        return known == null ? tryToRead(table) : known;
    }

    /** Tries the unreadable tables again, because an operator may have granted the privilege meanwhile. */
    private void retryUnreadable() throws SQLException {
        for (Map.Entry<String, Boolean> table : Map.copyOf(readable).entrySet()) {
            if (!table.getValue()) {
                tryToRead(table.getKey());
            }
        }
    }

    private boolean tryToRead(String table) throws SQLException {
        Sql count = Sql.of("select count(*) from " + table + " where namespace_id = ?", namespace);
        boolean can = !statements.tryToQuery(count, row -> true).isEmpty();
        readable.put(table, can);
        return can;
    }

    private Reply load() throws SQLException, RefusedException {
        Optional<Map<String, String>> all = notes.read();
        readable.put(SideTable.NOTES.table, all.isPresent());
        return all.<Reply>map(Reply.Notes::new).orElseGet(Reply.NoNotes::new);
    }

    /**
     * Nodes must work in an old database that lacks the tables of messages and notes. Some servers report a missing table as
     * denied, so there a node that is denied both takes them for missing.
     */
    private Reply recall() throws SQLException, RefusedException {
        try {
            return load();
        } catch (RefusedException e) {
            if (e.getCause() instanceof SQLException why && Errors.mayBeMissingTable(why) && !hasTexts()) {
                return new Reply.NoNotes();
            }
            throw e;
        }
    }

    private Reply keep(Request.Keep keep) throws SQLException {
        if (!mayRead(SideTable.NOTES.table)) {
            return new Reply.Rows(0);
        }
        notes.keep(keep.id(), keep.text());
        return new Reply.Rows(1);
    }

    private Reply find(Map<String, String> names) throws SQLException {
        Map<String, String> missing = new TreeMap<>(names);
        Map<String, Long> free = new TreeMap<>();
        Map<String, Reply.HeldRow> named = new TreeMap<>();
        for (KeyRow row : statements.query(TableSql.read(names.keySet()), KeyRow::read)) {
            missing.remove(row.key);
            if (!row.holder.equals("-")) {
                named.put(row.key, new Reply.HeldRow(row.holder, row.token));
            }
            if (row.life == null) {
                free.put(row.key, row.token);
            }
        }
        if (!missing.isEmpty()) {
            missing.replaceAll((key, name) -> AsciiText.write(name, MAX_KEY_LENGTH));
            statements.insert(TableSql.create(missing));
            missing.keySet().forEach(key -> free.put(key, 0L));
        }
        return new Reply.Keys(free, named, missing.keySet());
    }

    /** The statement only returns how many keys it took. If it took some but not all, a second statement reads which ones. */
    private Reply take(Request.Take take) throws SQLException {
        Map<String, Tokens> keys = new TreeMap<>(take.keys());
        keys.keySet().removeAll(others.held(take.keys().keySet(), take.life()));
        long count = keys.isEmpty()
                ? 0
                : statements.update(
                        sql.take(new Request.Take(take.life(), take.incarnation(), take.lowestBeat(), keys)));
        Map<String, Long> taken = new TreeMap<>();
        if (count == keys.size()) {
            keys.forEach((key, tokens) -> taken.put(key, tokens.next()));
        } else if (count != 0) {
            for (KeyRow row : statements.query(TableSql.read(keys.keySet()), KeyRow::read)) {
                Tokens tokens = keys.get(row.key);
                if (take.life().equals(row.life) && tokens != null && tokens.next() == row.token) {
                    taken.put(row.key, row.token);
                }
            }
        }
        return new Reply.Keys(taken);
    }

    public static Holder holder(String name, long token) {
        return new Holder(AsciiText.read(name), Optional.empty(), OptionalLong.of(token), Optional.empty());
    }

    private Reply rows(Sql update) throws SQLException {
        return new Reply.Rows(statements.update(update));
    }
}
