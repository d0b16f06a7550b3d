package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.Drill.Fault;
import dev.highlander.jdbc.DrillNode.Kind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real processes on real servers, killed, frozen, cut off and robbed of commits: never two children at once. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
@Timeout(7200)
final class DrillTest {
    private static final boolean LONG = "long".equals(System.getProperty("highlander.drills"));
    private static final int OF_EACH = LONG ? 10 : 1;

    /** Has the output of the nodes, so it stays after a failure. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    static List<Make> makes() {
        return LONG ? List.of(Make.values()) : List.of(Make.MARIADB);
    }

    @ParameterizedTest
    @MethodSource("makes")
    @Execution(ExecutionMode.CONCURRENT)
    void on_servers_that_speak_as_mysql(Make make) throws Exception {
        Assumptions.assumeTrue(make.isInstalled(), make.missing());
        try (MySqlServer server = MySqlServer.start(make)) {
            run(make.name(), server);
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void on_postgres() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            run("Postgres", server);
        }
    }

    /** Nodes that listen, beside one that does not. proof/drills/README.md has the options. */
    @ParameterizedTest
    @ValueSource(strings = {"postgres", "mariadb"})
    @Tag("drills")
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    void with_certificates(String database) throws Exception {
        Assumptions.assumeTrue(
                System.getProperty("drills.service", database).contains(database), "another is asked for");
        Assumptions.assumeTrue(database.equals("postgres") || Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        Map<Kind, String> jars = new EnumMap<>(Kind.class);
        Optional.ofNullable(System.getProperty("drills.command")).ifPresent(jar -> jars.put(Kind.COMMAND, jar));
        Optional.ofNullable(System.getProperty("drills.released")).ifPresent(jar -> jars.put(Kind.RELEASED, jar));
        jars.values().forEach(jar -> assertThat(Path.of(jar)).isRegularFile());
        List<Kind> kinds = new ArrayList<>(List.of(Kind.TASK, Kind.TREE));
        kinds.addAll(jars.keySet());
        if (!jars.containsKey(Kind.RELEASED)) {
            kinds.add(Kind.PLAIN);
        }
        List<Fault> each = Stream.of(Fault.values())
                .filter(fault -> fault.victim == null || kinds.contains(fault.victim))
                .toList();
        try (LocalServer server =
                database.equals("postgres") ? PostgresServer.start(18) : MySqlServer.start(Make.MARIADB)) {
            Map<String, List<Long>> gaps =
                    run(database, server, kinds, jars, each, Integer.getInteger("drills.faults", 150));

            assertThat(gaps.get("KILL_TASK of TASK"))
                    .as("a certificate was used")
                    .anyMatch(gap -> gap < Drill.LEASE_MILLIS / 2);
        }
    }

    private void run(String database, LocalServer server) throws Exception {
        List<Fault> each = List.copyOf(EnumSet.range(Fault.KILL, Fault.LOSS_OF_COMMITS));
        assertThat(run(database, server, Collections.nCopies(3, Kind.PLAIN), Map.of(), each, OF_EACH * each.size()))
                .hasSameSizeAs(each);
    }

    private Map<String, List<Long>> run(
            String database, LocalServer server, List<Kind> kinds, Map<Kind, String> jars, List<Fault> each, int count)
            throws Exception {
        List<Fault> faults = IntStream.range(0, count)
                .mapToObj(i -> each.get(i % each.size()))
                .toList();
        try (Drill drill = new Drill(server, directory, System.nanoTime(), kinds, jars)) {
            Map<String, List<Long>> gaps = drill.run(faults);
            System.out.printf(
                    "%s, nodes %s: %d faults, %d terms, 0 ms of overlap. Without a child, in ms:%n",
                    database, kinds, count, drill.terms());
            gaps.forEach((what, times) -> System.out.printf(
                    "  %s: %s%n", what, times.stream().sorted().toList()));
            return gaps;
        }
    }
}
