package dev.highlander.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A real Pgpool-II on a port of 127.0.0.1, which ends with this JVM. It has Pgpool's defaults, so it balances reads, and it begins a
 * failover if a session is ended in a way that it does not recognize.
 *
 * <pre>{@code
 * try (Pgpool pgpool = Pgpool.start(List.of(primary, replica), directory, Pgpool.READS_FROM_REPLICA)) {
 *     replica.pauseReplay();
 *     String url = pgpool.url(database);
 * }
 * }</pre>
 */
public final class Pgpool implements AutoCloseable {
    /** Pgpool draws a server for the reads of each session. With this setting, it never draws the primary. */
    public static final Map<String, String> READS_FROM_REPLICA = Map.of("backend_weight0", "0");

    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    private final PostgresServer primary;
    private final int port;
    private final Path log;
    private final Process process;

    private Pgpool(PostgresServer primary, int port, Path log, Process process) {
        this.primary = primary;
        this.port = port;
        this.log = log;
        this.process = process;
    }

    /** Whether the program is on this machine. */
    public static boolean isInstalled() {
        return Programs.missing("pgpool", "setpriv").isEmpty();
    }

    /**
     * Starts Pgpool, and returns when it accepts connections.
     *
     * @param servers the primary, and then its replicas
     * @param directory an empty directory for its files
     * @param settings entries of {@code pgpool.conf}, without quotes
     */
    public static Pgpool start(List<PostgresServer> servers, Path directory, Map<String, String> settings) {
        int port = Ports.take();
        Map<String, String> all = requiredSettings(servers, port, directory);
        all.putAll(settings);
        List<String> lines = all.entrySet().stream()
                .map(each -> each.getKey() + " = '" + each.getValue() + "'")
                .toList();
        try {
            Path file = Files.write(directory.resolve("pgpool.conf"), lines);
            Path administrators = Files.writeString(directory.resolve("pcp.conf"), "");
            Path log = directory.resolve("pgpool.log");
            // SIGKILL would leave Pgpool's children and its shared memory behind.
            Process process = Programs.launch(
                    Programs.find("pgpool").orElseThrow(() -> new IOException("it is not on the PATH")),
                    List.of("-n", "-D", "-f", file.toString(), "-F", administrators.toString()),
                    log,
                    "INT");
            Pgpool started = new Pgpool(servers.get(0), port, log, process);
            started.awaitConnection();
            return started;
        } catch (IOException e) {
            throw new PostgresServerException("Pgpool was not started: " + e.getMessage(), e);
        }
    }

    private static Map<String, String> requiredSettings(List<PostgresServer> servers, int port, Path directory) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("backend_clustering_mode", "streaming_replication");
        all.put("listen_addresses", "127.0.0.1");
        all.put("port", Integer.toString(port));
        all.put("pcp_listen_addresses", "");
        // Version 4.4 has renamed the first of these.
        for (String name :
                List.of("socket_dir", "unix_socket_directories", "pcp_socket_dir", "wd_ipc_socket_dir", "logdir")) {
            all.put(name, directory.toString());
        }
        all.put("pid_file_name", directory.resolve("pgpool.pid").toString());
        all.put("sr_check_user", PostgresServer.USER);
        all.put("sr_check_password", servers.get(0).password());
        for (int i = 0; i < servers.size(); i++) {
            all.put("backend_hostname" + i, "127.0.0.1");
            all.put("backend_port" + i, Integer.toString(servers.get(i).port()));
            all.put("backend_weight" + i, "1");
        }
        return all;
    }

    private void awaitConnection() throws IOException {
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        while (!acceptsConnections()) {
            if (Programs.waitFor(process, Duration.ofMillis(20)) || System.nanoTime() - deadline > 0) {
                close();
                throw new IOException("it has ended, or accepts no connection: " + Files.readString(log));
            }
        }
    }

    /** Whether a new client can log in. After a failover without a new primary, this waits for 10 s and returns false. */
    public boolean acceptsConnections() {
        try (Connection connection = DriverManager.getConnection(url(PostgresServer.USER) + "&socketTimeout=10")) {
            return connection.isValid(10);
        } catch (SQLException _) {
            return false;
        }
    }

    public int port() {
        return port;
    }

    /** The JDBC URL of a database through Pgpool, with user and password. */
    public String url(String database) {
        return primary.url(database).replace(":" + primary.port() + "/", ":" + port + "/");
    }

    public Path logFile() {
        return log;
    }

    /** Orders a fast shutdown, because SIGTERM would wait for the clients. */
    @Override
    public void close() {
        try {
            Programs.signal("INT", process.pid());
        } catch (IOException _) {
            // It has ended already.
        }
        if (!Programs.waitFor(process, Duration.ofSeconds(30))) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        Ports.giveBack(port);
    }
}
