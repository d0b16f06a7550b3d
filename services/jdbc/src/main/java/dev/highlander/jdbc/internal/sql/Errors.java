package dev.highlander.jdbc.internal.sql;

import dev.highlander.jdbc.internal.connection.Getters;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.sql.SQLWarning;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the errors of all drivers. The vendor's error code takes precedence over the SQL state, because SQL Server gives
 * nearly every error the state {@code S0001}, and MySQL gives {@code 42000} to many.
 */
public final class Errors {
    /** The meaning of an error, with the SQL states and the vendors' numbers that have it. */
    enum Meaning {
        /** The numbers are error codes of SQL Server and Oracle. */
        AUTHENTICATION(Set.of("28"), Set.of(18452, 18456, 18486, 18487, 18488, 1017, 28000, 28001)),
        /** The numbers are error codes of MySQL, SQL Server and Oracle. */
        TOO_MANY_CONNECTIONS(Set.of("53300"), Set.of(1040, 1203, 1226, 10928, 10929, 17809, 12516, 12519, 12520)),
        /** The numbers are error codes of MySQL and SQL Server. */
        NO_DATABASE(Set.of("3D"), Set.of(1044, 1049, 4060)),
        /** The numbers are error codes of MySQL, SQL Server, Oracle and H2. */
        READ_ONLY(Set.of("25006"), Set.of(1290, 1836, 3906, 16000, 90097)),
        /** The server has ended a wait for a lock. HY008 is the query timeout of SQL Server; the numbers are its own, Oracle's and H2's. */
        LOCKED(Set.of("55P03", "HY008"), Set.of(1222, 54, 1013, 50200)),
        /** A deadlock or a lost race. The numbers belong to Oracle and H2. */
        UNDONE(Set.of("40"), Set.of(60, 8177, 90131)),
        DUPLICATE(Set.of("23"), Set.of()),
        /** The numbers are error codes of Azure SQL. */
        UNREACHABLE(Set.of("08", "57P"), Set.of(4221, 40197, 40501, 40613, 49918, 49919, 49920)),
        /** A privilege, a table or a function is missing. The numbers belong to MySQL, SQL Server and H2. */
        REFUSED(
                Set.of("42", "3F", "0A"),
                Set.of(1193, 195, 207, 208, 229, 230, 262, 297, 300, 1088, 1913, 2714, 2760, 90022, 90079, 90096)),
        OTHER(Set.of(), Set.of());

        @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
        private final Set<String> states;

        @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
        private final Set<Integer> numbers;

        Meaning(Set<String> states, Set<Integer> numbers) {
            this.states = states;
            this.numbers = numbers;
        }
    }

    /** A lock timeout in MySQL, and a deadlock in SQL Server. Both drivers give it the state of a deadlock. */
    private static final int LOCK_WAIT = 1205;

    private Errors() {}

    static Meaning meaningOf(SQLException e) {
        if (e.getErrorCode() == LOCK_WAIT) {
            return Meaning.LOCKED;
        }
        String state = stateOf(e);
        return Arrays.stream(Meaning.values())
                .filter(meaning -> meaning.numbers.contains(e.getErrorCode()))
                .findFirst()
                .or(() -> Arrays.stream(Meaning.values())
                        .filter(meaning -> meaning.states.stream().anyMatch(state::startsWith))
                        .findFirst())
                .orElse(isAboutTheConnection(e) ? Meaning.UNREACHABLE : Meaning.OTHER);
    }

    /** SQLite reports only error codes. Any other error without an SQLSTATE counts as a failed connection. */
    private static String stateOf(SQLException e) {
        if (!e.getClass().getName().startsWith("org.sqlite.")) {
            return e.getSQLState() == null ? "08" : e.getSQLState();
        }
        return switch (e.getErrorCode()) {
            case 1 -> "42000"; // refused
            case 5, 6 -> "55P03"; // locked
            case 8 -> "25006"; // read-only
            case 19 -> "23000"; // duplicate
            default -> "58000";
        };
    }

    /**
     * Drops the number from an error of an unknown database, because it means something else there. Translates the states in which
     * Derby, Db2 and CockroachDB differ.
     */
    static SQLException byStateAlone(SQLException e) {
        String state = switch (stateOf(e)) {
            case "X0Y32", "X0Y68" -> "42000"; // the table or schema exists
            case "40XL1", "57014", "57033" -> "55P03"; // a wait has timed out
            case "25502" -> "25006"; // read-only
            case "40003" -> "08007"; // the outcome is unknown, although class 40 means a rollback
            default -> e instanceof SQLTimeoutException ? "55P03" : stateOf(e);
        };
        return new SQLException(e.getMessage(), isAboutTheConnection(e) ? "08006" : state, e);
    }

    static SQLException asMissingTable(SQLException e) {
        return new SQLException(e.getMessage(), "42S02", e);
    }

    /** Turns an error into one after which the statement is sent again. */
    static SQLException asUndone(SQLException e) {
        return new SQLException(e.getMessage(), "40001", e);
    }

    private static boolean isAboutTheConnection(SQLException e) {
        return e instanceof SQLNonTransientConnectionException
                || e instanceof SQLTransientConnectionException
                || e instanceof SQLRecoverableException;
    }

    public static boolean isRefused(SQLException e) {
        return meaningOf(e) == Meaning.REFUSED;
    }

    static void rethrowUnlessRefused(SQLException e) throws SQLException {
        if (!isRefused(e)) {
            throw e;
        }
    }

    /** Whether a table is certainly missing. The states belong to Postgres, MySQL, H2 and Derby, the number to SQL Server. */
    static boolean isMissingTable(SQLException e) {
        return Set.of("42P01", "42S02", "42S03", "42S04", "42X05").contains(String.valueOf(e.getSQLState()))
                || e.getErrorCode() == 208;
    }

    /** MySQL, Oracle and HSQLDB give one error for a table that is missing and for one that this user may not read. */
    static boolean mayBeMissingTable(SQLException e) {
        return Set.of(1142, 942, -5501).contains(e.getErrorCode());
    }

    /**
     * Postgres reports a cancelled wait for a synchronous standby as a success with a warning. The server's routine identifies
     * that warning, because its state is the general one and its message is translated.
     */
    static void refuseCancelledCommit(@Nullable SQLWarning first) throws SQLWarning {
        for (SQLWarning each = first; each != null; each = each.getNextWarning()) {
            if ("SyncRepWaitForLSN".equals(Getters.LENIENT.value(each, "getServerErrorMessage", "getRoutine"))) {
                throw each;
            }
        }
    }

    static boolean isDuplicate(SQLException e) {
        return meaningOf(e) == Meaning.DUPLICATE;
    }
}
