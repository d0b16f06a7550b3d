package dev.highlander.jdbc.twin;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.singleton.ThreadTerms;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.sql.Tables;
import dev.highlander.jdbc.internal.sql.TablesTest;
import dev.highlander.jdbc.twin.Setup.Pool;
import dev.highlander.jdbc.twin.Twin.Note;
import dev.highlander.lock.Lease;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The application can't tell that the fence is there. Each of the {@link Uses} runs as plain code and as a singleton's work, and both must
 * see the same results, exceptions and warnings. So must the web request that gets the connection next.
 */
@Tag("thorough")
class SameAsPlainJdbcTest {
    /** The differences that remain, each with its reason. */
    private static final List<Allowed> ALLOWED = List.of(
            new Allowed(
                    "On Postgres, a session keeps its link, by which its node can end it after an abort",
                    it -> it.setup.server() == Server.POSTGRES && it.isAbout("locks") && it.ofSingleton.equals("1")),
            new Allowed(
                    "On Spring Boot's pool, the marks of the key, the term and the node stay until other work gets the session",
                    it -> it.setup.pool() == Pool.HIKARI_OF_BOOT
                            && it.isAbout("locks")
                            && !it.note.isOfRequest()
                            && it.ofSingleton.equals("4")),
            new Allowed(
                    "A read in a transaction is marked, because a write may follow",
                    it -> !it.setup.autoCommit() && it.isAbout("locks") && !it.note.isOfRequest()),
            new Allowed(
                    "A term's first borrow of a connection begins with a query, which finds no rows",
                    it -> it.note.borrower().contains("first")
                            && it.isAbout("found_rows")
                            && it.ofSingleton.equals("0")),
            new Allowed(
                    "On MySQL and MariaDB, the statement that removes the marks is the last one of a loan",
                    it -> it.note.isOfRequest() && (it.isAbout("row_count") || it.isAbout("warning_count"))));

    private static final Map<Make, MySqlServer> SERVERS = new ConcurrentHashMap<>();
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static JdbcLocks locks;

    private record Allowed(String reason, Predicate<Difference> covers) {}

    private record Difference(Setup setup, Use use, Note note, String ofPlainCode, String ofSingleton) {
        boolean isAbout(String subject) {
            return note.subject().equals(subject);
        }

        @Override
        public String toString() {
            return "%s / %s / %s: %s in plain code, but %s"
                    .formatted(use.name(), note.borrower(), note.subject(), ofPlainCode, ofSingleton);
        }
    }

    @BeforeAll
    static void startNode() throws Exception {
        String url = newDatabase(Server.POSTGRES);
        try (Connection connection = DriverManager.getConnection(url)) {
            Tables tables = TablesTest.open(connection);
            tables.execute(new Request.Settle(TablesTest.incarnation(tables))); // spares the first start its wait
            Borrower.execute(connection, List.of("update highlander_server set longest_lease_ms = 120000"));
        }
        locks = JdbcLocks.builder()
                .url(url)
                .lease(Lease.of(Duration.ofMinutes(2)))
                .connect();
    }

    @AfterAll
    static void stop() {
        if (locks != null) {
            locks.close();
        }
        SERVERS.values().forEach(MySqlServer::close);
    }

    static Stream<Setup> withHikari() {
        return setups(Pool.HIKARI_OF_BOOT, Pool.HIKARI);
    }

    static Stream<Setup> withOtherPools() {
        return setups(Pool.TOMCAT, Pool.DBCP, Pool.C3P0);
    }

    /** Only on Postgres does the fence treat Spring Boot's pool differently. */
    private static Stream<Setup> setups(Pool... pools) {
        return Stream.of(Server.values())
                .flatMap(server -> Stream.of(pools)
                        .flatMap(pool -> Stream.of(new Setup(server, pool, true), new Setup(server, pool, false))))
                .filter(setup -> setup.pool() != Pool.HIKARI_OF_BOOT || setup.server() == Server.POSTGRES)
                .filter(setup -> setup.pool() != Pool.C3P0 || setup.autoCommit());
    }

    @ParameterizedTest
    @MethodSource("withHikari")
    @Execution(ExecutionMode.CONCURRENT)
    void on_hikari(Setup setup) throws Exception {
        assertSameAsPlainCode(setup);
    }

    @ParameterizedTest
    @MethodSource("withOtherPools")
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("drills")
    void on_other_pools(Setup setup) throws Exception {
        assertSameAsPlainCode(setup);
    }

    /** Each setup has a key of its own, because the work of a key clears again as soon as any of its connections breaks. */
    private static void assertSameAsPlainCode(Setup setup) throws Exception {
        CompletableFuture<Term> given = new CompletableFuture<>();
        Singleton singleton = Highlander.with(locks)
                .whenStuck(WhenStuck.REPORT)
                .run("twin-" + NAMES.incrementAndGet(), own -> {
                    given.complete(own);
                    new CountDownLatch(1).await();
                });
        try (singleton) {
            assertSameAsPlainCode(setup, given.get(2, MINUTES));
        }
    }

    private static void assertSameAsPlainCode(Setup setup, Term term) throws Exception {
        String url = newDatabase(setup.server());
        List<Difference> differences = new ArrayList<>();
        try (Connection other = DriverManager.getConnection(url)) {
            Borrower.execute(other, setup.server().schema());
            Use showsMarks = new Use(
                    "marks", Set.of(), it -> it.begin().sql(Uses.BILL).locks().commit(), "", true);
            assertThat(compare(setup, term, showsMarks, url, other))
                    .as("the fence is on")
                    .anyMatch(it -> it.isAbout("locks") && !it.note.isOfRequest());
            for (Use use : Uses.on(setup.server())) {
                differences.addAll(compare(setup, term, use, url, other));
            }
        }
        differences.removeIf(it -> ALLOWED.stream().anyMatch(allowed -> allowed.covers.test(it)));
        String lines = differences.stream().map(Difference::toString).collect(joining("\n"));
        assertThat(differences)
                .withFailMessage("A singleton differs on %s:%n%s", setup, lines)
                .isEmpty();
    }

    private static List<Difference> compare(Setup setup, Term term, Use use, String url, Connection other)
            throws Exception {
        String at = url + use.parameters();
        Map<Note, String> plain = new Twin(setup.server(), setup.plain(at), () -> () -> {}, other).run(use);
        Map<Note, String> fenced =
                new Twin(setup.server(), setup.fenced(at), () -> ThreadTerms.lend(term), other).run(use);
        Set<Note> notes = new LinkedHashSet<>(plain.keySet());
        notes.addAll(fenced.keySet());
        return notes.stream()
                .map(note -> new Difference(
                        setup, use, note, plain.getOrDefault(note, "nothing"), fenced.getOrDefault(note, "nothing")))
                .filter(it -> !it.ofPlainCode.equals(it.ofSingleton))
                .toList();
    }

    private static String newDatabase(Server server) throws Exception {
        if (server == Server.POSTGRES) {
            PostgresServer postgres = PostgresServer.shared(18);
            return postgres.url(postgres.newDatabase());
        }
        Make make = server == Server.MYSQL ? Make.MYSQL : Make.MARIADB;
        assumeTrue(make.isInstalled(), make.missing());
        String first = SERVERS.computeIfAbsent(make, MySqlServer::start).url();
        String name = "shop" + NAMES.incrementAndGet();
        try (Connection connection = DriverManager.getConnection(first)) {
            Borrower.execute(connection, List.of("create database " + name));
        }
        return first.replace("/app?", "/" + name + "?");
    }
}
