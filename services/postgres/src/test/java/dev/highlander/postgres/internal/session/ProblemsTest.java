package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.DatabaseUrl;
import dev.highlander.postgres.internal.protocol.ProtocolProblems;
import java.io.FileNotFoundException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** Each thing that stands in the way has a name, says what is wrong, and says what to do about it. */
class ProblemsTest {
    private static final String WHERE = "jdbc:postgresql://db.example:5432/app";
    private static final Lease LEASE = Lease.of(Duration.ofSeconds(10));

    private static Problem of(String state, String message) {
        return Problems.of(new SQLException(message, state), WHERE);
    }

    /** An error as the server sends it, from that place in its source. */
    private static SQLException said(String state, String place, String message) {
        return new PSQLException(new ServerErrorMessage(
                "SFATAL\0C" + state + "\0M" + message + "\0" + (place == null ? "" : "R" + place + "\0")));
    }

    /** One code of Postgres' may have several causes. Its words are in the server's language. */
    @ParameterizedTest
    @CsvSource({
        "53200, LockAcquireExtended, LOCK_TABLE_FULL",
        "53200, SetupLockInTable, LOCK_TABLE_FULL",
        "53200, AllocSetAlloc, OUT_OF_MEMORY",
        "54000, PreCommit_Notify, NOTIFY_QUEUE_FULL",
        "54000, GetNewTransactionId, NO_TRANSACTION_NUMBERS",
        "08P01, , CONNECTION_REFUSED"
    })
    void errors_of_one_code_are_told_apart_by_the_place_that_gives_them(String state, String place, String code) {
        Problem problem = Problems.of(said(state, place, "nie ma więcej miejsca"), WHERE);

        assertThat(problem.code()).isEqualTo(code);
        assertThat(problem.what()).endsWith(": nie ma więcej miejsca.");
    }

    /** The driver says so itself when it does not understand what came. */
    @Test
    void a_violation_of_the_protocol_that_no_server_tells_of_is_a_matter_of_the_connection() {
        assertThat(of("08P01", "Unexpected packet type").code()).isEqualTo("UNREACHABLE");
    }

    @Test
    void a_time_zone_that_the_server_does_not_know_is_the_jvms() {
        Problem problem = Problems.of(said("22023", "x", "invalid value for parameter \"TimeZone\": \"IST\""), WHERE);

        assertThat(problem.what())
                .endsWith("this JVM's time zone, " + TimeZone.getDefault().getID() + ".");
        assertThat(problem.remedy()).contains("-Duser.timezone=UTC");
    }

    static Stream<Problem> all() {
        return Stream.concat(
                Stream.of(
                        Problems.pooler(),
                        Problems.poolerKeepsLocks(),
                        Problems.poolerUnproven(new SQLException("no", "08P01")),
                        Problems.settingLost("lock_timeout", "0", "5s"),
                        ProtocolProblems.inRecovery(),
                        Problems.readOnly(),
                        Problems.notSynchronous(),
                        Problems.lockTableShare(4800),
                        Problems.tooOld("12.4"),
                        Problems.locksHeld(),
                        Problems.notPostgres("CockroachDB CCL v25.1"),
                        Problems.of(said("53200", "AllocSetAlloc", "out of memory"), WHERE),
                        Problems.of(said("54000", "GetNewTransactionId", "to avoid wraparound"), WHERE),
                        Problems.of(said("22023", "parse", "invalid value for parameter \"TimeZone\": \"IST\""), WHERE),
                        Problems.of(said("08P01", null, "no such user"), WHERE),
                        Problems.locksNotShown(),
                        ProtocolProblems.leaseDiffers(LEASE, 5000),
                        ProtocolProblems.lockGone(),
                        ProtocolProblems.deaf(),
                        Problems.warned("canceling wait for synchronous replication"),
                        Problems.noConnection("The function that creates connections returned null.")),
                Stream.of(
                                "28P01", "28000", "08004", "3D000", "42501", "53300", "53200", "57P03", "57P05",
                                "57P01", "57P02", "54000", "55000", "55P03", "0A000", "08006", "", "22012", "42P05",
                                "26000")
                        .map(state -> of(state, "FATAL: something")));
    }

    @ParameterizedTest
    @MethodSource("all")
    void each_says_what_is_wrong_and_what_to_do_in_sentences(Problem problem) {
        assertThat(problem.code()).matches("[A-Z_]+");
        assertThat(problem.what()).matches("(?s)[A-Z].*\\w.*");
        assertThat(problem.remedy()).matches("(?s)[A-Z].*\\.");
        assertThat(problem.toString()).isEqualTo(problem.what() + " " + problem.remedy() + " [" + problem.code() + "]");
    }

    @Test
    void a_pooler_is_named_and_is_to_be_gone_around() {
        assertText(
                Problems.pooler(),
                "POOLER",
                "A connection pooler between this node and Postgres works in transaction or statement mode, so a lock would not stay with this node's connection.",
                "Connect to Postgres directly, or switch the pooler to session mode for this database (PgBouncer:"
                        + " pool_mode=session in its line of [databases]). Or keep the keys of all nodes in SQL tables,"
                        + " with a URL that begins with tables:jdbc:postgresql:, or in Spring Boot with highlander.locks=jdbc.");
    }

    @Test
    void a_pooler_that_does_not_reset_is_named() {
        assertText(
                Problems.poolerKeepsLocks(),
                "POOLER_KEEPS_LOCKS",
                "The connection pooler between this node and Postgres does not reset a session when its client leaves, so the"
                        + " keys of a crashed node would stay locked.",
                "Give the pooler a reset query (PgBouncer: server_reset_query = DISCARD ALL), or connect to Postgres"
                        + " directly.");
    }

    @Test
    void a_pooler_without_room_for_a_second_session_is_named() {
        assertText(
                Problems.poolerUnproven(new SQLException("FATAL: query_wait_timeout", "08P01")),
                "POOLER_UNPROVEN",
                "Highlander could not open the second connection that it needs to check how the pooler shares "
                        + "sessions: query_wait_timeout.",
                "Allow the pooler more sessions (PgBouncer: pool_size): one for each node, and one more while a "
                        + "node connects. Or connect to Postgres directly.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"42P05", "26000"})
    void a_pooler_is_also_known_by_the_prepared_statements_that_it_mixes_up(String state) {
        assertThat(of(state, "ERROR: prepared statement \"S_1\" already exists"))
                .isEqualTo(Problems.pooler());
    }

    /** Who only looks, such as at the state of all keys, has not asked first whether the server is a standby. */
    @Test
    void a_statement_that_a_standby_or_a_read_only_session_refuses_tells_which() {
        assertThat(of("25006", "ERROR: cannot execute LISTEN during recovery"))
                .isEqualTo(ProtocolProblems.inRecovery());
        assertThat(of("25006", "ERROR: cannot execute CREATE TABLE in a read-only transaction"))
                .isEqualTo(Problems.readOnly());
    }

    @Test
    void a_setting_that_did_not_stick_is_named_with_both_values() {
        assertText(
                Problems.settingLost("lock_timeout", "0", "5s"),
                "SETTING_LOST",
                "The server was told lock_timeout = 0 but says 5s.",
                "Connect to Postgres directly: a pooler or proxy in between drops settings.");
        assertThat(Problems.settingLost("lock_timeout", "0", null).what())
                .isEqualTo("The server was told lock_timeout = 0 but says nothing.");
    }

    @Test
    void a_server_in_recovery() {
        assertText(
                ProtocolProblems.inRecovery(),
                "IN_RECOVERY",
                "The server is a standby or is recovering, so its locks do not exclude nodes on the primary, and its records may be outdated.",
                "Connect to the primary (in a URL with several hosts: targetServerType=primary), not through a proxy that sends reads to replicas.");
    }

    @Test
    void a_read_only_server() {
        assertText(
                Problems.readOnly(),
                "READ_ONLY",
                "The session is read-only, so this node can't send notifications to other nodes.",
                "Connect to the primary, and set default_transaction_read_only = off for this role.");
    }

    @Test
    void a_server_that_is_too_old() {
        assertText(
                Problems.tooOld("12.4"),
                "SERVER_TOO_OLD",
                "The server is Postgres 12.4, which can't end the session of a node that has stopped responding.",
                "Use Postgres 14 or newer.");
    }

    @Test
    void a_session_that_is_not_fresh() {
        assertText(
                Problems.locksHeld(),
                "LOCKS_HELD",
                "The new session already holds an advisory lock, so something else is using it or has used it.",
                "Give Highlander a connection that nobody has used before and that no pooler shares.");
    }

    @Test
    void a_server_that_only_pretends_to_have_locks() {
        assertText(
                Problems.locksNotShown(),
                "NO_ADVISORY_LOCKS",
                "The server granted an advisory lock that does not appear in pg_locks, so its locks can't be "
                        + "relied on.",
                "Use PostgreSQL itself, not a database that merely speaks its protocol.");
    }

    @Test
    void another_lease_in_the_namespace_is_named_with_both_lengths() {
        assertText(
                ProtocolProblems.leaseDiffers(LEASE, 5000),
                "LEASE_DIFFERS",
                "Another node in this namespace has a lease of 5 s, and this one of 10 s, so one of them would take over from"
                        + " the other too soon.",
                "Give every node of the namespace the same lease. To change the lease, stop all nodes first.");
    }

    @Test
    void locks_that_vanished() {
        assertText(
                ProtocolProblems.lockGone(),
                "LOCK_GONE",
                "The server says that this session does not hold the locks that it was granted.",
                "Find what runs DISCARD ALL or pg_advisory_unlock_all() on this node's session, such as a pooler or other code that uses the same connection.");
    }

    @Test
    void a_session_that_hears_nothing() {
        assertText(
                ProtocolProblems.deaf(),
                "DEAF",
                "The server did not deliver this session's own notification.",
                "Find what runs UNLISTEN or DISCARD ALL on this node's session, such as a connection pooler.");
    }

    @Test
    void a_warning_is_no_success() {
        assertText(
                Problems.warned("canceling the wait."),
                "WARNED",
                "The server answered with a warning, so the statement may not be durable: canceling the wait.",
                "If a wait for synchronous replication was cancelled, bring its standby back. Otherwise see the server's log.");
    }

    /** What the server says of its own trouble is about no statement; all else may be. */
    @ParameterizedTest
    @CsvSource({"asyncQueueFillWarning, true", "GetNewTransactionId, true", "SyncRepWaitForLSN, false", "'', false"})
    void a_warning_is_known_by_the_place_that_gives_it(String place, boolean upkeep) {
        ServerErrorMessage warning = new ServerErrorMessage("SWARNING\0MNOTIFY queue is 55% full\0R" + place + "\0");

        assertThat(Problems.isOfUpkeep(warning)).isEqualTo(upkeep);
        assertText(
                Problems.serverWarns(warning),
                "SERVER_WARNS",
                "The server has sent a warning: NOTIFY queue is 55% full.",
                "See the server's log.");
    }

    @Test
    void what_the_server_adds_to_a_warning_is_told() {
        assertText(
                Problems.serverWarns(new ServerErrorMessage("SWARNING\0MIt fills up\0DBy 7.\0HEnd 7.\0")),
                "SERVER_WARNS",
                "The server has sent a warning: It fills up. By 7.",
                "End 7.");
    }

    @Test
    void a_missing_file_of_certificates_is_no_matter_of_the_network() {
        FileNotFoundException missing = new FileNotFoundException("/root.crt (No such file or directory)");

        assertText(
                Problems.of(new SQLException("Could not open SSL root certificate file", "08006", missing), WHERE),
                "CERTIFICATE",
                "A file for the encrypted connection can't be read: /root.crt (No such file or directory).",
                "Name the right file as sslrootcert, sslcert or sslkey, or use an sslmode that needs none.");
    }

    @Test
    void a_source_that_gives_no_connection() {
        assertText(
                Problems.noConnection("It gave null."),
                "NO_CONNECTION",
                "It gave null.",
                "Give Highlander a data source that opens new connections to Postgres.");
    }

    private static void assertText(Problem problem, String code, String what, String remedy) {
        assertThat(problem).isEqualTo(new Problem(code, what, remedy));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            28P01 | AUTHENTICATION       | Check user and password, and the server's pg_hba.conf.
            28000 | AUTHENTICATION       | Check user and password, and the server's pg_hba.conf.
            08004 | AUTHENTICATION       | Give the password that the server asks for, or an sslmode that it supports. See its pg_hba.conf.
            3D000 | NO_DATABASE          | Create the database or correct its name in the URL.
            42501 | PRIVILEGE            | Grant it; Highlander needs CONNECT on the database, and with a ledger the use of its tables.
            53300 | TOO_MANY_CONNECTIONS | Raise max_connections, or the role's CONNECTION LIMIT; each node needs one connection, and a second for jobs.
            53200 | LOCK_TABLE_FULL      | Raise max_locks_per_transaction (the table's size is that value times max_connections) and restart the server, or run fewer keys.
            54000 | NOTIFY_QUEUE_FULL    | End the listening session with the oldest open transaction, because it keeps the queue from being emptied.
            55P03 | LEDGER_LOCKED        | End the statement that has locked it, such as VACUUM FULL or ALTER TABLE, or the transaction that blocks that statement.
            57P03 | STARTING_OR_STOPPING | Nothing to do: nodes keep trying.
            57P05 | SESSION_IDLE         | This is expected if this process was frozen or overloaded. Otherwise check the network.
            57P01 | SESSION_ENDED        | Nothing to do: this node connects again.
            57P02 | SESSION_ENDED        | Nothing to do: this node connects again.
            0A000 | UNSUPPORTED          | Use PostgreSQL 14 or newer itself, not a database that merely speaks its protocol.
            08001 | UNREACHABLE          | Check host, port and network; nodes keep trying.
            08006 | UNREACHABLE          | Check host, port and network; nodes keep trying.
            ''    | UNREACHABLE          | Check host, port and network; nodes keep trying.
            22012 | SERVER_ERROR         | See the server's log; nodes keep trying.
            XX000 | SERVER_ERROR         | See the server's log; nodes keep trying.
            """)
    void each_sql_state_has_a_name_and_a_remedy(String state, String code, String remedy) {
        Problem problem = of(state, "FATAL: what the server said\n  Detail: more");

        assertThat(problem.code()).isEqualTo(code);
        assertThat(problem.remedy()).isEqualTo(remedy);
        if (!code.equals("SESSION_IDLE")) {
            assertThat(problem.what()).endsWith(": what the server said.");
        }
    }

    @Test
    void what_the_server_said_is_one_line_with_one_full_stop() {
        assertThat(of("28P01", "ERROR: no.").what()).endsWith("the log-in: no.");
        assertThat(of("28P01", "FATAL: no\nDetail: secret").what()).endsWith("the log-in: no.");
        assertThat(Problems.of(new SQLException(null, "28P01"), WHERE).what()).endsWith("the log-in: SQLException.");
        assertThat(Problems.of(new SQLException("no", (String) null), WHERE).code())
                .isEqualTo("UNREACHABLE");
    }

    @Test
    void a_host_that_nobody_knows_is_said_to_be_unknown() {
        SQLException failed = new SQLException("The connection attempt failed.", "08001");
        failed.initCause(new UnknownHostException("db.exampel"));

        assertThat(Problems.of(failed, "db.exampel").what())
                .isEqualTo("Postgres at db.exampel can't be reached: no address is known for this host.");
    }

    @Test
    void the_server_is_named_without_its_password() {
        DatabaseUrl url = DatabaseUrl.parse("postgres://u:s3cr3t@db.example/app?password=s3cr3t");
        for (String state : new String[] {"28P01", "3D000", "53300", "57P03", "08001", "22012"}) {
            assertThat(Problems.of(new SQLException("no", state), url.toString())
                            .toString())
                    .contains("db.example")
                    .doesNotContain("s3cr3t");
        }
    }

    /** As the driver manager quotes what it was given, when that is none of its drivers'. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgres://db/app?user=app&password=s3cret      | jdbc:postgres://db/app?***.
            jdbc:postgres://db/app?password=s3cret@s3cret?s3cret | jdbc:postgres:***.
            jdbc:postgres:app?password=s3cret s3cret             | jdbc:postgres:app?***.
            jdbc:other://db;password=s3cret                      | jdbc:other://db;***.
            postgres://app:s3cret@db/app                         | postgres://***.
            postgres://app:s3cret?s3cret@s3cret@db/app, not that | postgres://***.
            user=app Password=s3cret                             | user=app Password=***.
            postgres://db/app of app@db                          | postgres://***.
            postgres://db/app                                    | postgres://db/app.
            user "app@db"; what now?                             | user "app@db"; what now?.
            """)
    void what_a_driver_says_is_told_without_the_passwords_in_it(String said, String told) {
        assertThat(of("08001", "No driver for " + said).what()).endsWith(": No driver for " + told);
        assertThat(Problems.noConnection("It failed: " + said + ".").what()).isEqualTo("It failed: " + told);
    }

    /** Those that will not go away by themselves are tried again at long intervals, and shown as refusals. */
    @Test
    void refusals_are_the_ones_that_somebody_must_put_right() {
        Map<String, Boolean> refusal = new TreeMap<>();
        all().forEach(problem -> refusal.put(problem.code(), Problems.isRefusal(problem)));

        assertThat(refusal)
                .containsExactlyInAnyOrderEntriesOf(Map.ofEntries(
                        Map.entry("POOLER", true),
                        Map.entry("POOLER_KEEPS_LOCKS", true),
                        Map.entry("POOLER_UNPROVEN", true),
                        Map.entry("SETTING_LOST", true),
                        Map.entry("IN_RECOVERY", true),
                        Map.entry("READ_ONLY", true),
                        Map.entry("NOT_SYNCHRONOUS", true),
                        Map.entry("LOCK_TABLE_SHARE", true),
                        Map.entry("SERVER_TOO_OLD", true),
                        Map.entry("LOCKS_HELD", true),
                        Map.entry("NO_ADVISORY_LOCKS", true),
                        Map.entry("NOT_POSTGRES", true),
                        Map.entry("FUNCTION_REFUSED", true),
                        Map.entry("OUT_OF_MEMORY", true),
                        Map.entry("NO_TRANSACTION_NUMBERS", true),
                        Map.entry("TIME_ZONE", true),
                        Map.entry("CONNECTION_REFUSED", true),
                        Map.entry("LEASE_DIFFERS", true),
                        Map.entry("NO_CONNECTION", true),
                        Map.entry("AUTHENTICATION", true),
                        Map.entry("NO_DATABASE", true),
                        Map.entry("PRIVILEGE", true),
                        Map.entry("TOO_MANY_CONNECTIONS", true),
                        Map.entry("LOCK_TABLE_FULL", true),
                        Map.entry("NOTIFY_QUEUE_FULL", true),
                        Map.entry("LEDGER_LOCKED", false),
                        Map.entry("UNSUPPORTED", true),
                        Map.entry("LOCK_GONE", false),
                        Map.entry("DEAF", false),
                        Map.entry("WARNED", false),
                        Map.entry("STARTING_OR_STOPPING", false),
                        Map.entry("SESSION_IDLE", false),
                        Map.entry("SESSION_ENDED", false),
                        Map.entry("UNREACHABLE", false),
                        Map.entry("SERVER_ERROR", false)));
    }

    /** After a restart all pools connect at once, and a moment later there may be room. */
    @Test
    void a_server_without_a_connection_left_is_asked_again_soon() {
        assertThat(Problems.mayPass(Problems.of(new SQLException("sorry, too many clients already", "53300"), "db")))
                .isTrue();
    }
}
