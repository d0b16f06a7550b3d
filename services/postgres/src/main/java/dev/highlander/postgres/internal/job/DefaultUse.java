package dev.highlander.postgres.internal.job;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.postgres.internal.session.PostgresSession;
import dev.highlander.postgres.internal.session.Problems;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.RefusedException;
import dev.highlander.postgres.internal.session.TableAccess;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node uses a table that no setting has asked for. That must not harm an installation that works without it, so the
 * catalog is read on the connection of the locks, before a second one is opened. A yes is final.
 *
 * <p>A table that has rows of the namespace is always used, because a node that ignored them would repeat ticks.
 */
final class DefaultUse {
    /** For a visitor, and for a node whose settings ask for the tables. */
    static final DefaultUse ALWAYS = new DefaultUse(null);

    private static final long TIMEOUT_SECONDS = 10;
    private static final long LOCK_MILLIS = 50;
    /** A limit of 100 or more was not sized for one connection per node. Present use does not count, because all nodes must agree. */
    private static final String LIMITED = "select 'The role ' || rolname from pg_roles"
            + " where rolname = session_user and rolconnlimit between 0 and 99 union all select 'The database ' || datname"
            + " from pg_database where datname = current_database() and datconnlimit between 0 and 99";

    private static final String PUBLISHES_ALL = "select pubname from pg_publication where puballtables";
    private static final String PUBLISHES_SCHEMA = PUBLISHES_ALL + " or oid in (select pnpubid"
            + " from pg_publication_namespace join pg_namespace n on n.oid = pnnspid where n.nspname = ?)";

    private final @Nullable PostgresSession session;
    private final Set<TableFinder> allowed = ConcurrentHashMap.newKeySet();
    private volatile boolean isAgent;
    private volatile String howToAsk = "Call jobRecords() on the builder of PostgresLocks.";

    DefaultUse(@Nullable PostgresSession session) {
        this.session = session;
    }

    /** {@code howToAsk} is a sentence that says how to switch records on, in the words of the user's front end. */
    void adviseWith(String howToAsk) {
        this.howToAsk = howToAsk;
    }

    void belongToAgent() {
        isAgent = true;
    }

    /** Whether the node is known to use {@code table}. */
    boolean allows(TableFinder table) {
        return session == null || allowed.contains(table);
    }

    /** Says why the node does not use {@code table}. Blocks, and throws {@link LocksUnavailableException} if that is unknown. */
    Optional<Problem> hindrance(TableFinder table) {
        if (session == null || allowed.contains(table)) {
            return Optional.empty();
        }
        try {
            Optional<Problem> why =
                    session.questions.read(on -> look(on, table)).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (why.isEmpty()) {
                allowed.add(table);
            }
            return why;
        } catch (ExecutionException | TimeoutException e) {
            if (e.getCause() instanceof RefusedException refused) {
                throw new LocksUnavailableException(refused.problem().toString(), refused);
            }
            throw new LocksUnavailableException(
                    "Postgres has not answered this node's check of whether it can store " + table.content()
                            + ". Check this node's connection.",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocksUnavailableException("The wait for " + table.content() + " was interrupted.", e);
        }
    }

    /** Throws {@link LocksUnavailableException} if there is a {@link #hindrance}. */
    void require(TableFinder table) {
        hindrance(table).ifPresent(why -> {
            throw new LocksUnavailableException(why.toString(), null);
        });
    }

    private Optional<Problem> look(Connection on, TableFinder table) throws SQLException, RefusedException {
        Optional<Problem> why = inCatalog(on, table);
        try {
            return why.isPresent() && table.hasRows(on, LOCK_MILLIS) ? Optional.empty() : why;
        } catch (SQLException e) {
            Problems.rethrowUnlessDenied(e);
            return why; // this role can't even find the table
        }
    }

    private Optional<Problem> inCatalog(Connection on, TableFinder table) throws SQLException {
        try {
            TableAccess access = table.inCatalog(on);
            String publication =
                    access.exists() ? null : publication(on, access.table().schema());
            if (publication != null) {
                return Optional.of(new Problem(
                        "TABLE_PUBLISHED",
                        "The publication " + publication + " would send the new table " + access.table()
                                + " to its subscribers, which stop if they lack it.",
                        "Create the table on the subscribers and then in this database, with the statements of \"highlander schema "
                                + table.option() + "\"."));
            }
            String limited = isAgent && access.exists() ? null : Query.one(on, LIMITED);
            return table.lackOfRights(access)
                    .or(() -> Optional.ofNullable(limited)
                            .map(who -> new Problem(
                                    "CONNECTION_LIMIT",
                                    who + " has a connection limit below 100, and storing " + table.content()
                                            + " takes a second connection.",
                                    "If the limit allows two connections for each node, turn job records on. "
                                            + howToAsk)));
        } catch (SQLException e) {
            Problems.rethrowUnlessDenied(e);
            return Optional.of(new Problem(
                    "PRIVILEGE",
                    "This role may not read the catalog: " + Problems.message(e),
                    "To store " + table.content() + " without that check, turn job records on. " + howToAsk));
        }
    }

    /** Postgres can publish a whole schema since version 15. */
    private static @Nullable String publication(Connection on, String schema) throws SQLException {
        return on.getMetaData().getDatabaseMajorVersion() < 15
                ? Query.one(on, PUBLISHES_ALL)
                : Query.one(on, PUBLISHES_SCHEMA, schema);
    }
}
