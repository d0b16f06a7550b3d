package dev.highlander.components;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.components.ComponentNode.Next;
import dev.highlander.components.Journal.Line;
import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import dev.highlander.internal.reservation.Reservation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * The ordinary events that each real component must get through, on two processes with Highlander's defaults. The judge is the
 * {@link Journal} of the handlers themselves: no work overlaps, no JVM halts, no key is stuck, and the work goes on afterwards.
 *
 * <p>A subclass has the nodes' {@code main} method, which gives its arguments to a {@link ComponentNode}.
 */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
public abstract class ComponentContract {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private record Member(NodeProcess process, SilentProxy wire) {}

    private final Map<String, Member> members = new LinkedHashMap<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private PostgresServer server;
    private Path folder;
    protected Journal journal;

    /** Starts what the component needs besides Postgres, and returns the {@link ComponentNode#arguments}. */
    protected List<String> startBroker() throws Exception {
        return List.of();
    }

    protected <T extends AutoCloseable> T closedAfterAll(T resource) {
        opened.add(0, resource);
        return resource;
    }

    @BeforeAll
    void startNodes() throws Exception {
        List<String> broker = startBroker();
        server = closedAfterAll(PostgresServer.start(18));
        Path logs = Files.createDirectories(Path.of("target", "nodes").toAbsolutePath());
        folder = Files.createTempDirectory(logs, getClass().getSimpleName() + "-");
        journal = new Journal(Files.createFile(folder.resolve("journal")));
        for (String name : List.of("a", "b")) {
            SilentProxy wire = closedAfterAll(new SilentProxy(server.port()));
            List<String> arguments =
                    new ArrayList<>(List.of(name, folder.toString(), server.url(wire.port()), server.url()));
            arguments.addAll(broker);
            NodeProcess process = closedAfterAll(
                    NodeProcess.start(name, folder.resolve(name), JavaCommand.of(getClass(), arguments)));
            members.put(name, new Member(process, wire));
            awaitLine(0, "ready", name::equals);
        }
    }

    @AfterAll
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    @Order(10)
    void a_step_down_waits_for_slow_work_and_the_key_can_return() throws Exception {
        for (int i = 0; i < 2; i++) {
            Line slow = order(Next.SLOW);

            members.get(slow.node()).process.order("");

            awaitSuccessorOf(slow);
        }
    }

    @Test
    @Order(20)
    void an_outage_halts_nothing_while_the_work_waits_for_its_pool() throws Exception {
        Line before = awaitReservedWork();

        server.stop(Shutdown.FAST);
        try {
            awaitLine(before.number(), "failed", before.node()::equals);
            awaitLine(before.number(), "STANDBY", before.node()::equals);
        } finally {
            server.startAgain();
        }

        awaitReservedWork();
    }

    @Test
    @Order(30)
    void the_successor_of_a_node_that_is_cut_off_waits_for_its_slow_work() throws Exception {
        awaitReservedWork();
        Line slow = order(Next.VERY_SLOW);
        SilentProxy wire = members.get(slow.node()).wire;

        wire.refuse();
        wire.reset(true);

        try {
            awaitSuccessorOf(slow);
        } finally {
            wire.heal();
        }
    }

    @Test
    @Order(40)
    protected void a_dead_component_stops_counting_as_running_and_is_restarted() throws Exception {
        Line death = order(Next.FATAL);

        Line stopped = awaitLine(death.number(), "STANDBY", death.node()::equals);

        assertThat(stopped.work()).isEqualTo("FAILED");
        awaitLine(stopped.number(), "begin", any -> true);
    }

    @Test
    @Order(50)
    void term_waits_for_slow_work() throws Exception {
        Line slow = order(Next.SLOW);
        NodeProcess holder = members.remove(slow.node()).process;

        holder.signal("TERM");

        awaitSuccessorOf(slow);
        assertThat(holder.awaitEnd(TIMEOUT)).isTrue();
    }

    /** Returns when a handler has begun such work. */
    protected Line order(Next next) throws IOException {
        int before = journal.lines().size();
        Files.createFile(folder.resolve(next.name()));
        return awaitLine(before, next.name(), any -> true);
    }

    private void awaitSuccessorOf(Line work) {
        awaitLine(work.number(), "begin", node -> !node.equals(work.node()));
    }

    /** A term has its outage grace only once its reservation is stored. */
    private Line awaitReservedWork() throws IOException {
        String holder = awaitLine(journal.lines().size(), "end", any -> true).node();
        Awaitility.await("a reservation in " + folder)
                .atMost(TIMEOUT)
                .dontCatchUncaughtExceptions()
                .ignoreExceptions()
                .until(() -> {
                    try (Connection connection = server.connect("postgres");
                            Statement statement = connection.createStatement();
                            ResultSet row = statement.executeQuery(
                                    "select record from highlander_jobs where record like 'reservation %'")) {
                        return row.next()
                                && Reservation.parse(row.getString(1))
                                        .filter(record -> !record.isFree()
                                                && record.node().equals(holder))
                                        .isPresent();
                    }
                });
        return awaitLine(journal.lines().size(), "end", any -> true);
    }

    /** Waits for a line after the line {@code number}, and fails as soon as anything is wrong. */
    protected Line awaitLine(int number, String event, Predicate<String> isNode) {
        Callable<Optional<Line>> search = () -> {
            List<Line> lines = journal.lines();
            assertThat(journal.overlaps()).as("overlaps in %s", folder).isEmpty();
            assertThat(lines.stream().filter(line -> line.event().equals("STUCK")))
                    .as("%s", folder)
                    .isEmpty();
            assertThat(members.values()).as("nodes in %s", folder).allMatch(each -> each.process.isAlive(), "alive");
            return lines.stream()
                    .skip(number)
                    .filter(line -> line.event().equals(event) && isNode.test(line.node()))
                    .findFirst();
        };
        return Awaitility.await(event + " after line " + number + " in " + folder)
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(250))
                .atMost(TIMEOUT)
                .until(search, Optional::isPresent)
                .orElseThrow();
    }
}
