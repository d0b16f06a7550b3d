package dev.highlander.jdbc;

import static dev.highlander.jdbc.Administrator.execute;
import static dev.highlander.jdbc.Administrator.number;
import static dev.highlander.jdbc.JdbcContract.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.lock.LocksUnavailableException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node sees the session of a dead client for as long as its procedure runs, or says that it can't see it. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class DeadStatementTest {
    private static final String LOG_IN = "user=" + USER + "&password=" + USER;

    @Test
    void on_postgres() throws Exception {
        try (PostgresServer server = PostgresServer.builder().start()) {
            String admin = server.url();
            JdbcContract.administer(admin, "postgresql", "create user " + USER + " password '" + USER + "'");
            execute(admin, "create table billing (id int)", "grant all on billing to " + USER, """
                    create procedure bill() language plpgsql as 'begin insert into billing values (pg_backend_pid());
                    while exists (select from billing) loop commit; perform pg_sleep(0.05); end loop; end'""");
            String ordinary = "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?" + LOG_IN;
            try (JdbcLocks locks = JdbcLocks.builder().url(ordinary).connect()) {
                ReservationShelf shelf = ReservationShelf.of(locks).orElseThrow();

                assertBusyUntilItEnds(shelf, dieInCall(ordinary, server.port()), ordinary);
                assertBusyUntilItEnds(shelf, dieInCall(admin, server.port()), ordinary);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void on_mysql(Make make) throws Exception {
        try (MySqlServer server = MySqlContract.start(make)) {
            String admin = server.url();
            execute(
                    admin,
                    "create table billing (id int)",
                    "grant all on billing to " + USER,
                    """
                    create procedure bill() sql security invoker begin insert into billing values (connection_id());
                    while exists (select 1 from billing) do do sleep(0.05); end while; end""",
                    "grant execute on procedure bill to " + USER);
            String ordinary = admin.replace("user=root", LOG_IN) + "&allowPublicKeyRetrieval=true";
            String ofOtherUser;
            try (JdbcLocks locks = JdbcLocks.builder().url(ordinary).connect()) {
                ReservationShelf shelf = ReservationShelf.of(locks).orElseThrow();
                assertBusyUntilItEnds(shelf, dieInCall(ordinary, server.port()), ordinary);

                ofOtherUser = dieInCall(admin, server.port());
                soon().untilAsserted(() -> assertThatThrownBy(shelf::busySessions)
                        .hasMessageContaining("[PRIVILEGE]")
                        .satisfies(e -> execute(admin, e.getMessage().replaceFirst(".*(grant process.*').*", "$1"))));
            }
            try (JdbcLocks locks = JdbcLocks.builder().url(ordinary).connect()) {
                assertBusyUntilItEnds(ReservationShelf.of(locks).orElseThrow(), ofOtherUser, ordinary);
            }
        }
    }

    /** Returns the id of the session, whose socket is closed. */
    private static String dieInCall(String url, int port) throws Exception {
        try (Wire wire = new Wire(port)) {
            new Thread(new FutureTask<>(() -> {
                        execute(url.replace(":" + port, ":" + wire.port()), "call bill()");
                        return true;
                    }))
                    .start();
            return soon().until(() -> number(url, "select max(id) from billing"), id -> id > 0)
                    .toString();
        }
    }

    private static void assertBusyUntilItEnds(ReservationShelf shelf, String session, String url) throws Exception {
        Connection idle = DriverManager.getConnection(url);
        try (idle) {
            for (int i = 0; i < 5; i++) {
                assertThat(soon().until(shelf::busySessions, any -> true)).containsKey(session);
            }
            execute(url, "delete from billing");
            soon().until(shelf::busySessions, Map::isEmpty);
        }
    }

    private static ConditionFactory soon() {
        return Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreException(LocksUnavailableException.class);
    }
}
