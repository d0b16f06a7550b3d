package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.jdbc.internal.connection.DriverSocket;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.lock.Loss;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

/** The default fence on MySQL and MariaDB, and the resets of all drivers, which need these servers too. */
@Tag("thorough")
class FenceOnMySqlTest extends FenceFixture {
    private static final Map<Make, MySqlServer> SERVERS = new EnumMap<>(Make.class);
    private static int databases;

    @AfterAll
    static void stopServers() {
        SERVERS.values().forEach(MySqlServer::close);
        SERVERS.clear();
    }

    private static String newDatabase(Make make) {
        assumeTrue(make.isInstalled(), make.missing());
        String first = SERVERS.computeIfAbsent(make, MySqlServer::start).url();
        String name = "shop" + ++databases;
        direct(first).execute("create database " + name);
        direct(first).execute("create table " + name + ".orders as select 0 as bills");
        return first.replace("/app?", "/" + name + "?");
    }

    private static JdbcTemplate direct(String at) {
        return new JdbcTemplate(new DriverManagerDataSource(at));
    }

    private static int billsIn(String at) {
        return direct(at).queryForObject("select bills from orders", Integer.class);
    }

    @ParameterizedTest
    @EnumSource
    void an_earlier_transaction_neither_blocks_the_successor_nor_commits(Make make) throws Exception {
        String at = newDatabase(make);
        Connection left = old.begin(tied(at), BILL);

        next.begin(tied(at), BILL).commit();

        assertThatThrownBy(left::commit).isInstanceOf(SQLException.class);
        assertThat(billsIn(at)).isOne();
    }

    /** With {@code -Ddrills.released}, one of the two holders runs the previous release. */
    @ParameterizedTest
    @CsvSource({"MYSQL, true, true", "MYSQL, false, false", "MARIADB, true, false", "MARIADB, false, true"})
    void a_successor_with_classes_of_its_own_takes_over(Make make, boolean isStrict, boolean oldRunsRelease)
            throws Exception {
        assertTakesOver(newDatabase(make), isStrict, oldRunsRelease, BILL);
    }

    /** The second host is the same server. */
    private static String withFailover(String at, String mode) {
        return at.replaceFirst("//([^/]+)", mode + "//$1,$1");
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, ''", "MARIADB, sequential:", "MARIADB, loadbalance:"})
    void the_fence_follows_a_driver_with_several_hosts_to_its_next_session(Make make, String mode) throws Exception {
        String at = newDatabase(make);
        String withHosts = withFailover(at, mode) + "&failOverReadOnly=false";
        Connection left = old.begin(TermDataSource.of(pool(org.apache.tomcat.jdbc.pool.DataSource.class, withHosts)));
        String first = ask(left, "select connection_id()");
        left.commit();
        direct(at).execute("kill " + first);
        assertThatThrownBy(() -> ask(left, "select 1")).isInstanceOf(SQLException.class);
        left.createStatement().execute(BILL);
        Connection own = next.begin(tied(withHosts), "select 1");

        next.begin(tied(withHosts), BILL).commit();

        assertThatThrownBy(left::commit).isInstanceOf(SQLException.class);
        assertThat(billsIn(at)).isOne();
        assertThat(ask(own, "select 1")).isEqualTo("1");
        assertThat(linesWith("not fenced", "")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, ''", "MARIADB, sequential:"})
    void a_term_ends_the_session_that_its_driver_has_replaced(Make make, String mode) throws Exception {
        String at = newDatabase(make);
        SilentProxy wire = wire(SERVERS.get(make).port());
        Connection lost =
                next.begin(tied(withFailover(at.replace(":" + wire.target(), ":" + wire.port()), mode)), BILL);

        wire.reset(false);
        assertThatThrownBy(() -> ask(lost, "select 1")).isInstanceOf(SQLException.class);
        next.begin(tied(at), BILL).commit();

        assertThat(billsIn(at)).isOne();
    }

    /** The greeting has the number of the session in the four bytes after the server's version. */
    @ParameterizedTest
    @CsvSource({"0, true", "2000000000, false"})
    void a_proxy_may_greet_with_zero_but_not_with_a_number_of_its_own(int greeting, boolean isFenced) throws Exception {
        String at = newDatabase(Make.MARIADB);
        String version = direct(at).queryForObject("select version()", String.class);
        int nextNumber = direct(at).queryForObject("select connection_id()", Integer.class) + 1;
        SilentProxy wire = wire(SERVERS.get(Make.MARIADB).port());
        for (int number = nextNumber; number < nextNumber + 20; number++) {
            wire.replaceInReplies(greeting(version, number), greeting(version, greeting));
        }
        String through = at.replace(":" + wire.target(), ":" + wire.port());
        Connection left = old.begin(tied(through), "select 1");
        Connection own = next.begin(tied(through), "select 1");

        next.begin(tied(through), BILL).commit();

        assertThat(left.isValid(60)).isNotEqualTo(isFenced);
        assertThat(own.isValid(60)).isTrue();
        assertThat(linesWith("not fenced", "ProxySQL")).isEqualTo(isFenced ? 0 : 3);
    }

    private static byte[] greeting(String version, int number) {
        return ByteBuffer.allocate(version.length() + 1 + Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((version + "\0").getBytes(StandardCharsets.US_ASCII))
                .putInt(number)
                .array();
    }

    @Test
    void the_log_names_each_data_source_once_whose_writes_are_not_fenced() throws Exception {
        String at = newDatabase(Make.MYSQL);
        JdbcTemplate hidden = new JdbcTemplate(TermDataSource.of(new DelegatingDataSource(pool(at))));
        JdbcTemplate balanced = new JdbcTemplate(tied(withFailover(at, "loadbalance:")));
        next.asLoop(() -> hidden.queryForList("select 1"));
        assertThat(linesWith("not fenced", "")).isZero();

        for (JdbcTemplate each : List.of(hidden, hidden, balanced, balanced)) {
            next.asLoop(() -> each.update(BILL));
        }

        assertThat(linesWith("not fenced", "wrapper")).isOne();
        assertThat(linesWith("not fenced", "without loadbalance")).isOne();
    }

    /** A session with a named lock would get error 1213 during a change of tables. */
    @ParameterizedTest
    @CsvSource({"MYSQL, production", "MARIADB, production", "MARIADB, ''"})
    void neither_a_read_nor_the_next_borrower_has_a_named_lock(Make make, String identity) throws Exception {
        HikariDataSource pool = pool(newDatabase(make));
        pool.setMaximumPoolSize(1);
        JdbcTemplate work = new JdbcTemplate(TermDataSource.of(pool));
        Holder holder = new Holder("shop", "billing", identity);
        String count = "select release_all_locks()";

        assertThat(holder.asLoop(() -> work.queryForObject(count, Integer.class)))
                .isZero();
        holder.asLoop(() -> work.update(BILL));
        assertThat(new JdbcTemplate(pool).queryForObject(count, Integer.class)).isZero();
    }

    @Test
    void the_marks_leave_the_primary_although_the_work_ends_on_a_replica() throws Exception {
        HikariDataSource pool = pool(newDatabase(Make.MARIADB).replaceFirst("//([^/]+)", "replication://$1,$1"));
        pool.setMaximumPoolSize(1);
        try (Connection connection = next.begin(TermDataSource.of(pool), BILL)) {
            connection.commit();
            connection.setReadOnly(true);
            ask(connection, "select bills from orders");
        }

        assertThat(ask(transaction(pool), "select release_all_locks()")).isEqualTo("0");
    }

    @ParameterizedTest
    @EnumSource
    void without_an_identity_a_term_still_ends_the_session_of_its_own_lost_connection(Make make) throws Exception {
        String at = newDatabase(make);
        Holder alone = new Holder("shop", "billing", "");
        SilentProxy wire = wire(SERVERS.get(make).port());
        Connection lost = alone.begin(tied(at.replace(":" + wire.target(), ":" + wire.port())), BILL);

        wire.reset(false);
        assertThatThrownBy(() -> ask(lost, "select 1")).isInstanceOf(SQLException.class);
        alone.begin(tied(at), BILL).commit();

        assertThat(billsIn(at)).isOne();
    }

    /** A reset is lost in a network cut, and nothing else would end a session without a link. */
    @Test
    void the_aborted_commit_of_an_unmarked_transaction_closes_the_socket_as_usual() throws Exception {
        DeafRelay relay = relayTo(newDatabase(Make.MARIADB));
        Connection report = old.begin(tied(relay.url()));
        report.setReadOnly(true);
        ask(report, "select bills from orders");

        relay.dropNextRequest();
        Future<Boolean> call = inBackground(() -> {
            report.commit();
            return true;
        });
        relay.awaitDroppedRequest();
        old.locks.lose(old.term.key(), Loss.CONFLICT);

        assertThatThrownBy(() -> call.get(2, TimeUnit.MINUTES)).hasCauseInstanceOf(SQLException.class);
        assertThat(relay.awaitClose()).isEqualTo(DeafRelay.Close.ORDINARY);
    }

    @ParameterizedTest
    @EnumSource
    void a_long_write_in_autocommit_mode_is_ended(Make make) throws Exception {
        String at = newDatabase(make);
        DataSource pool = tied(at);
        Future<Integer> write =
                inBackground(() -> old.asLoop(() -> new JdbcTemplate(pool).update(BILL + " + sleep(600)")));
        String sleeping = "select count(*) from information_schema.processlist where state = 'User sleep'";
        soon().until(() -> direct(at).queryForObject(sleeping, Integer.class) == 1);

        next.begin(tied(at), BILL).commit();

        assertThatThrownBy(() -> write.get(2, TimeUnit.MINUTES)).hasMessageContaining("orders");
        assertThat(billsIn(at)).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void innocent_sessions_go_on(Make make) throws Exception {
        String at = newDatabase(make);
        HikariDataSource shared = pool(at);
        shared.setMaximumPoolSize(1);
        old.asLoop(() -> new JdbcTemplate(TermDataSource.of(shared)).update(BILL));
        List<Connection> innocent = List.of(
                transaction(shared, "select 1"),
                old.begin(tied(newDatabase(make)), "select 1"),
                new Holder("shop", "billing", "staging").begin(tied(at), "select 1"),
                next.begin(tied(at), "select 1"));

        next.begin(tied(at), BILL).commit();

        assertThat(innocent).allSatisfy(each -> assertThat(each.isValid(60)).isTrue());
    }

    @ParameterizedTest
    @EnumSource
    void a_read_only_transaction_keeps_its_settings(Make make) throws Exception {
        Connection connection = next.begin(tied(newDatabase(make)));

        connection.setReadOnly(true);
        connection.createStatement().execute("set transaction isolation level serializable");

        assertThat(ask(connection, "select bills from orders")).isEqualTo("0");
    }

    /** With such a URL, one connection of the driver has two sessions, and {@code setReadOnly} chooses between them. */
    @Test
    void a_term_spares_its_own_transaction_after_a_read_on_a_replica() throws Exception {
        String at = newDatabase(Make.MARIADB);
        HikariDataSource pool = pool(at.replaceFirst("//([^/]+)", "replication://$1,$1"));
        pool.setMaximumPoolSize(1);
        try (Connection report = next.begin(TermDataSource.of(pool))) {
            report.setReadOnly(true);
            ask(report, "select bills from orders");
            report.commit();
            report.setReadOnly(false);
        }
        Connection working = next.begin(TermDataSource.of(pool), BILL);

        next.begin(tied(at), "select 1").commit();

        working.commit();
        assertThat(billsIn(at)).isOne();
    }

    /** A driver that reconnects by itself loses the marks in the same way. */
    @ParameterizedTest
    @EnumSource
    void a_term_spares_its_own_transaction_on_a_session_that_had_lost_its_marks(Make make) throws Exception {
        String at = newDatabase(make);
        HikariDataSource pool = pool(at);
        pool.setMaximumPoolSize(1);
        next.asLoop(() -> new JdbcTemplate(TermDataSource.of(pool)).update(BILL));
        new JdbcTemplate(pool).execute("do release_all_locks()");
        Connection working = next.begin(TermDataSource.of(pool), BILL);

        next.begin(tied(at), "select 1").commit();

        working.commit();
        assertThat(billsIn(at)).isEqualTo(2);
    }

    /** Version 8.0.25 refuses each statement of a read-only connection that does not look like a query. */
    @Test
    void a_read_only_transaction_works_with_an_old_connector_j() throws Exception {
        var source = new SimpleDriverDataSource(
                oldDriver("mysql-connector-java", "com.mysql.cj.jdbc.NonRegisteringDriver"), newDatabase(Make.MYSQL));
        HikariDataSource pool = pool(source.getUrl());
        pool.setDataSource(source);
        Connection report = next.begin(TermDataSource.of(pool));

        report.setReadOnly(true);

        assertThat(ask(report, "select bills from orders")).isEqualTo("0");
    }

    @Test
    void a_connection_leaves_its_pool_if_a_successor_may_have_listed_it() throws Exception {
        String at = newDatabase(Make.MARIADB);
        SilentProxy wire = wire(SERVERS.get(Make.MARIADB).port());
        HikariDataSource pool = pool(at.replace(":" + wire.target(), ":" + wire.port()));
        pool.setMaximumPoolSize(1);

        String listed = old.asHandler(() -> {
            try (Connection connection = transaction(TermDataSource.of(pool))) {
                String session = ask(connection, "select connection_id()");
                connection.setAutoCommit(true);
                wire.beforeEachReply(old::endTrust);
                return session;
            }
        });

        assertThat(ask(transaction(pool), "select connection_id()")).isNotEqualTo(listed);
    }

    @ParameterizedTest
    @EnumSource
    void another_login_needs_to_see_and_to_end_the_session(Make make) throws Exception {
        String at = newDatabase(make);
        direct(at).execute("create user clerk");
        direct(at).execute("grant select on *.* to clerk");
        String asClerk = at.replace("user=root", "user=clerk");
        Connection left = old.begin(tied(at), "select 1");
        String session = "session " + ask(left, "select connection_id()") + ",";

        next.begin(tied(asClerk), "select 1").commit();
        assertThat(linesWith(session, "")).isZero();
        direct(at).execute("grant process on *.* to clerk");
        next.begin(tied(asClerk), "select 1").commit();
        assertThat(linesWith(session, "permission")).isOne();
        String privilege = make == Make.MYSQL ? "CONNECTION_ADMIN" : "CONNECTION ADMIN";
        assertThat(linesWith(session, privilege)).isOne();
        direct(at).execute("grant " + privilege + (make == Make.MYSQL ? ", system_user" : "") + " on *.* to clerk");
        next.begin(tied(asClerk), "select 1").commit();

        assertThat(left.isValid(60)).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void tables_have_an_identity(Make make) throws Exception {
        JdbcLocks locks =
                JdbcLocks.builder().url(newDatabase(make)).notReplicated().connect();
        opened.push(locks);
        CompletableFuture<Term> begun = new CompletableFuture<>();
        opened.push(Highlander.with(locks).whenStuck(WhenStuck.REPORT).run("billing", begun::complete));

        TermFence fence = TermFence.of(begun.get(2, TimeUnit.MINUTES)).orElseThrow();

        assertThat(fence.marks(false).ofWork()).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"POSTGRES, true", "POSTGRES, false", "MYSQL, true", "MYSQL, false", "MARIADB, true", "MARIADB, false"})
    void an_aborted_write_is_reset_and_its_session_is_ended_in_the_background(KnownDriver kind, boolean commits)
            throws Exception {
        String at = urlFor(kind);
        DeafRelay relay = relayTo(at);
        DataSource pool = tied(relay.url());
        Connection connection = old.begin(pool, "select 1");
        connection.setAutoCommit(!commits);
        connection.createStatement().execute(BILL);

        relay.dropNextRequest();
        Future<Boolean> call = inBackground(() -> {
            if (commits) {
                connection.commit();
            }
            return connection.createStatement().execute(BILL);
        });
        relay.awaitDroppedRequest();
        old.locks.lose(old.term.key(), Loss.CONFLICT);

        assertThatThrownBy(() -> call.get(2, TimeUnit.MINUTES)).hasCauseInstanceOf(SQLException.class);
        relay.awaitEndByServer();
        assertThat(relay.awaitClose()).isEqualTo(DeafRelay.Close.RESET);
    }

    @ParameterizedTest
    @CsvSource({"statement", "unknown source", "unfenced"})
    void other_aborts_close_the_socket_as_usual(String kind) throws Exception {
        DeafRelay relay = relayTo(url);
        DataSource source = switch (kind) {
            case "statement" -> tied(relay.url());
            case "unfenced" -> TermDataSource.unfenced(pool(relay.url()));
            default -> TermDataSource.of(new DriverManagerDataSource(relay.url()));
        };
        Connection connection = old.begin(source, BILL);

        relay.dropNextRequest();
        Future<Boolean> call = inBackground(() -> {
            if (!kind.equals("statement")) {
                connection.commit();
            }
            return connection.createStatement().execute(BILL);
        });
        relay.awaitDroppedRequest();
        old.locks.lose(old.term.key(), Loss.CONFLICT);

        assertThatThrownBy(() -> call.get(2, TimeUnit.MINUTES)).hasCauseInstanceOf(SQLException.class);
        assertThat(relay.awaitClose()).isEqualTo(DeafRelay.Close.ORDINARY);
    }

    /** The build copies these jars. The other tests use the newest versions. */
    @ParameterizedTest
    @CsvSource({
        "POSTGRES, postgresql, org.postgresql.Driver",
        "MYSQL, mysql-connector-j, com.mysql.cj.jdbc.NonRegisteringDriver",
        "MARIADB, mariadb-java-client, org.mariadb.jdbc.Driver"
    })
    void the_oldest_drivers_show_their_sockets(KnownDriver kind, String jar, String type) throws Exception {
        DeafRelay relay = relayTo(urlFor(kind));
        Connection connection = oldDriver(jar, type).connect(relay.url(), new Properties());
        DriverSocket socket = Objects.requireNonNull(DriverSocket.of(kind, connection));

        socket.arm();
        relay.dropNextRequest();
        Future<Boolean> call = inBackground(() -> connection.createStatement().execute(BILL));
        relay.awaitDroppedRequest();
        socket.abort(Runnable::run);

        assertThatThrownBy(() -> call.get(2, TimeUnit.MINUTES)).hasCauseInstanceOf(SQLException.class);
        assertThat(relay.awaitClose()).isEqualTo(DeafRelay.Close.RESET);
    }

    private static Driver oldDriver(String jar, String type) throws Exception {
        URL[] jars = {Path.of("target/oldest-drivers", jar + ".jar").toUri().toURL()};
        return new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())
                .loadClass(type)
                .asSubclass(Driver.class)
                .getConstructor()
                .newInstance();
    }

    private String urlFor(KnownDriver kind) {
        return kind == KnownDriver.POSTGRES ? url : newDatabase(Make.valueOf(kind.name()));
    }

    private DeafRelay relayTo(String at) throws Exception {
        DeafRelay relay = new DeafRelay(at);
        opened.push(relay);
        return relay;
    }
}
