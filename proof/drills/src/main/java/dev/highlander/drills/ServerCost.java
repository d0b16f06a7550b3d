package dev.highlander.drills;

import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a server says that nodes cost it: connections in {@code pg_stat_activity}, statements in its log, which is told to
 * have them all, and the time of its processes.
 */
final class ServerCost {
    private static final Pattern STATEMENT =
            Pattern.compile("(?m)^(?:highlander-jobs )?([^|\n]*)\\|LOG:  (statement|execute [^:]*):");

    private final PostgresServer server;

    ServerCost(PostgresServer server) {
        this.server = server;
    }

    /** One that can be asked. */
    static PostgresServer.Builder builder() {
        return PostgresServer.builder().setting("log_statement", "all").setting("log_line_prefix", "%a|");
    }

    int connections(String node) {
        try (Connection connection = server.connect("postgres");
                PreparedStatement statement = connection.prepareStatement(
                        "select count(*) from pg_stat_activity where replace(application_name, 'highlander-jobs ', '') = ?")) {
            statement.setString(1, node);
            try (var result = statement.executeQuery()) {
                result.next();
                return result.getInt(1);
            }
        } catch (SQLException e) {
            throw new DrillException("The connections were not counted.", e);
        }
    }

    /** Where the log ends now. */
    long mark() {
        try {
            return Files.size(server.logFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** How many statements each node has had executed between those marks. */
    Map<String, Integer> statements(long from, long to) {
        try (RandomAccessFile file = new RandomAccessFile(server.logFile().toFile(), "r")) {
            byte[] bytes = new byte[(int) (to - from)];
            file.seek(from);
            file.readFully(bytes);
            Matcher found = STATEMENT.matcher(new String(bytes, StandardCharsets.UTF_8));
            Map<String, Integer> byNode = new TreeMap<>();
            while (found.find()) {
                byNode.merge(found.group(1), 1, Integer::sum);
            }
            return byNode;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The processor time that the server's processes have had, of those that there are. */
    Duration processorTime() {
        return ProcessHandle.of(server.pid()).stream()
                .flatMap(ProcessHandle::children)
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }
}
