package dev.highlander.jdbc.internal.loan;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Tells Postgres from a server that only speaks its protocol, such as QuestDB. The locks count as missing only if the server says so,
 * because a timeout or a missing permission must not switch the fence off.
 */
final class AdvisoryLocks {
    private static final String FUNCTION = "pg_advisory_xact_lock_shared";
    private static final String NOT_SUPPORTED = "0A000";

    /** Postgres itself never answers a query of its catalog so: an unknown table, an unknown schema, and QuestDB's state for all errors. */
    private static final Set<String> NO_CATALOG = Set.of("42P01", "3F000", "00000");

    /** By the driver's connection, because no URL tells which server a router has chosen. */
    private static final Map<Connection, Boolean> ANSWERS = Collections.synchronizedMap(new WeakHashMap<>());

    private AdvisoryLocks() {}

    static boolean areKnownToBeMissing(Connection postgres) {
        return !ANSWERS.getOrDefault(postgres, true);
    }

    /** Asks the server once for each connection, and may lock {@code mark} during that statement. */
    static boolean existOn(Connection postgres, long mark) throws SQLException {
        Boolean exist = ANSWERS.get(postgres);
        if (exist == null) {
            // A failed call would abort the transaction that a hook of the pool has begun.
            exist = TransactionState.of(postgres) == TransactionState.IDLE
                    ? tryOut(postgres, mark)
                    : areInCatalog(postgres);
            ANSWERS.put(postgres, exist);
        }
        return exist;
    }

    /** A fork of Postgres may list the function, and yet refuse it. */
    private static boolean tryOut(Connection postgres, long mark) throws SQLException {
        try (Statement statement = postgres.createStatement()) {
            statement.execute("select pg_catalog." + FUNCTION + "(" + mark + ")");
            return true;
        } catch (SQLException e) {
            if (postgres.isClosed()) {
                throw e;
            }
            return !NOT_SUPPORTED.equals(e.getSQLState()) && areInCatalog(postgres);
        }
    }

    private static boolean areInCatalog(Connection postgres) throws SQLException {
        try (Statement statement = postgres.createStatement();
                ResultSet rows = statement.executeQuery(
                        "select proname from pg_catalog.pg_proc where proname = '" + FUNCTION + "'")) {
            return rows.next();
        } catch (SQLException e) {
            if (NO_CATALOG.contains(String.valueOf(e.getSQLState()))) {
                return false;
            }
            throw e;
        }
    }
}
