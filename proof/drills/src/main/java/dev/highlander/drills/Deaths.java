package dev.highlander.drills;

import static dev.highlander.drills.judge.MachineClock.millis;
import static dev.highlander.drills.judge.MachineClock.nanos;

import dev.highlander.drills.NodeArguments.Mode;
import dev.highlander.drills.judge.Figures;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;

/** Measures the time from the signal that ends a holder until its work runs again, for each usual way in which a process ends. */
public final class Deaths implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(6);
    private static final long PERIOD_MILLIS = 100;

    /** All rehearsals are over by then, and the keys are reserved. */
    private static final long REST = millis(5000);

    /** Keeps one takeover or restart from slowing the next. It is no multiple of a heartbeat, so signals fall anywhere between two. */
    private static final long PAUSE = millis(1300);

    /** A row of the table. {@code node} takes {@link NodeArguments}. */
    public record Work(String title, Class<?> node, Mode mode) {}

    /** The columns, in the order in which they strike. */
    private enum Death {
        DEPLOYMENT,
        KILL_WITH_LISTEN,
        KILL_AND_RESTART,
        STAYS_DEAD
    }

    private record Cell(Work work, Death death, List<Long> times) {
        boolean applies() {
            return death != Death.KILL_WITH_LISTEN || work.node == UrlNode.class;
        }

        String text() {
            return times.isEmpty()
                    ? "–"
                    : String.format(Locale.ROOT, "%.2f s", Figures.of(times).median() / 1e9);
        }
    }

    private final Watch watch = new Watch(Listener.none());
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final Map<Work, PostgresServer> servers = new HashMap<>();
    private final Path directory;
    private final int round;

    private Deaths(Path directory, int round) {
        this.directory = directory;
        this.round = round;
    }

    /** Returns a table of the medians. */
    public static String run(List<Work> rows, int rounds, Path directory) throws InterruptedException {
        List<Cell> cells = new ArrayList<>();
        for (Death death : Death.values()) {
            rows.forEach(work -> cells.add(new Cell(work, death, new ArrayList<>())));
        }
        for (int round = 1; round <= rounds; round++) {
            try (Deaths deaths = new Deaths(directory, round)) {
                deaths.measure(cells.stream().filter(Cell::applies).toList());
            }
        }
        StringBuilder table = new StringBuilder(
                "| | deployment | kill with `listen` | kill and restart | node stays dead |\n|---|---|---|---|---|\n");
        for (Work work : rows) {
            List<String> texts = cells.stream()
                    .filter(cell -> cell.work.equals(work))
                    .map(Cell::text)
                    .toList();
            table.append("| " + work.title + " | " + String.join(" | ", texts) + " |\n");
        }
        return table.toString();
    }

    /** All cells wait for their takeovers at the same time, because the longest takes four minutes. */
    private void measure(List<Cell> cells) throws InterruptedException {
        List<Pair> pairs = new ArrayList<>();
        for (Cell cell : cells) {
            PostgresServer server = servers.computeIfAbsent(cell.work, _ -> PostgresServer.start(18));
            pairs.add(new Pair(cell, server.url(server.newDatabase())));
        }
        for (Pair pair : pairs) {
            pair.addStandby();
        }
        MachineClock.until(nanos() + REST);
        for (Pair pair : pairs) {
            pair.holder.signal("0"); // fails if it has ended, and starts the shell that sends the signals
            MachineClock.until(nanos() + PAUSE);
            pair.strike();
        }
        for (Pair pair : pairs) {
            pair.awaitTakeover();
        }
    }

    /** The nodes of one cell, which have a database of their own. */
    private final class Pair {
        private final Cell cell;
        private final String url;
        private final NodeProcess holder;
        private final List<NodeProcess> successors = new ArrayList<>();
        private long struckAt;

        Pair(Cell cell, String url) throws InterruptedException {
            this.cell = cell;
            this.url = url;
            this.holder = startNode(cell, url);
        }

        void addStandby() throws InterruptedException {
            watch.await(
                    holder.name() + " runs",
                    LIMIT,
                    () -> watch.of(holder.name()).running().isPresent());
            successors.add(startNode(cell, url));
        }

        void strike() throws InterruptedException {
            struckAt = nanos();
            holder.signal(cell.death == Death.DEPLOYMENT ? "TERM" : "KILL");
            if (cell.death == Death.KILL_AND_RESTART) {
                successors.add(startNode(cell, url));
            }
        }

        void awaitTakeover() throws InterruptedException {
            watch.await(
                    "a node takes over from " + holder.name(),
                    LIMIT,
                    () -> nextStart().isPresent());
            long startedAt = nextStart().orElseThrow();
            if (startedAt < Math.max(struckAt, watch.of(holder.name()).lastRun())) {
                throw new DrillException(
                        "A successor started before " + holder.name() + " had ended. See " + directory + ".");
            }
            cell.times.add(startedAt - struckAt);
            successors.forEach(NodeProcess::close);
        }

        private OptionalLong nextStart() {
            return successors.stream()
                    .map(node -> watch.of(node.name()))
                    .filter(log -> log.starts() > 0)
                    .mapToLong(Tail::lastStart)
                    .min();
        }
    }

    private NodeProcess startNode(Cell cell, String url) throws InterruptedException {
        String name = "round-" + round + "-node-" + nodes.size();
        Path log = directory.resolve(name + ".log");
        NodeArguments arguments = new NodeArguments(name, url, log, Lease.DEFAULT, 1, PERIOD_MILLIS, cell.work.mode);
        List<String> words = new ArrayList<>(JavaCommand.of(cell.work.node, arguments.words()));
        words.add(1, "-D" + UrlNode.LISTENS + "=" + (cell.death == Death.KILL_WITH_LISTEN));
        NodeProcess node = NodeProcess.start(name, log, words);
        nodes.add(node);
        watch.follow(node);
        watch.await(name + " is ready", LIMIT, () -> watch.of(name).ready());
        return node;
    }

    @Override
    public void close() {
        nodes.forEach(NodeProcess::close);
        servers.values().forEach(PostgresServer::close);
        watch.close();
    }
}
