package dev.highlander.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A MariaDB or MySQL server on a port of 127.0.0.1, with a database {@code app} and a user {@code root} without a
 * password. It dies with this JVM. Needs {@code setpriv}, and the program itself.
 */
public final class MySqlServer implements LocalServer {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final int GREETING_MILLIS = 1_000;

    /** The product, and so the program that is started. */
    public enum Make {
        /** On Debian, {@code apt-get install mariadb-server-core}. */
        MARIADB("mariadbd", "mariadb"),
        /** Debian has none. Conda-forge calls it {@code mysql-server}. */
        MYSQL("mysqld", "mysql");

        private final String program;
        private final String scheme;

        Make(String program, String scheme) {
            this.program = program;
            this.scheme = scheme;
        }

        /** Whether the program is on this machine. */
        public boolean isInstalled() {
            return missing().isEmpty();
        }

        /** The reason why a test without the program is skipped. */
        public String missing() {
            return Programs.missing(program, "setpriv").orElse("");
        }
    }

    private final Make make;
    private final Path program;
    private final Path directory;
    private final int port = Ports.take();
    private Process process;

    private MySqlServer(Make make, Path directory) throws IOException {
        this.make = make;
        this.program = Programs.find(make.program).orElseThrow(() -> new IOException(make.missing()));
        this.directory = directory;
        Files.writeString(init(), """
                create database if not exists app;
                create user if not exists root@'%';
                grant all on *.* to root@'%' with grant option;
                """);
        String name = make.scheme + "-" + Files.size(program) + "-"
                + Files.getLastModifiedTime(program).toMillis();
        Path template = Workspace.open().cached(name + "-template", this::createTemplate);
        Workspace.copy(template.resolve("data"), dataDirectory(), Account.ours());
        process = serve();
    }

    private void createTemplate(Path folder) throws IOException {
        Files.createDirectory(dataDirectory());
        if (make == Make.MYSQL) {
            initialize(List.of("--initialize-insecure"), "");
            Files.delete(dataDirectory().resolve("auto.cnf")); // so that each copy chooses its own server_uuid
        } else {
            initialize(List.of("--bootstrap"), systemTables());
        }
        Files.move(dataDirectory(), folder.resolve("data"));
    }

    /** Without these tables MariaDB has no users. Its own script for this needs a program of the client's package. */
    private String systemTables() throws IOException {
        Path share = program.toRealPath().resolveSibling("../share").normalize();
        Path tables = Stream.of("mysql/mysql", "mariadb/mariadb", "mysql/mariadb", "mysql", "mariadb")
                .map(name -> share.resolve(name + "_system_tables.sql"))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IOException("The SQL for MariaDB's system tables is not in " + share + "."));
        return "create database mysql;\nuse mysql;\n" + Files.readString(tables);
    }

    private void initialize(List<String> options, String script) throws IOException {
        Programs.Result result = Programs.run(command(options), new ByteArrayInputStream(script.getBytes(UTF_8)));
        if (result.exit() != 0) {
            throw new IOException(program + " did not create its system tables: " + result.output());
        }
    }

    /** Starts one with an empty database. */
    public static MySqlServer start(Make make) {
        try {
            return new MySqlServer(make, Files.createTempDirectory("highlander-" + make.scheme + "-"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public long pid() {
        return process.pid();
    }

    @Override
    public Path dataDirectory() {
        return directory.resolve("data");
    }

    private Path init() {
        return directory.resolve("init.sql");
    }

    private Path log() {
        return directory.resolve("log");
    }

    /** The URL of its database. */
    public String url() {
        return url(port);
    }

    @Override
    public String url(int at) {
        // MariaDB has no certificate here, and its driver demands TLS by default.
        return "jdbc:" + make.scheme + "://127.0.0.1:" + at + "/app?user=root"
                + (make == Make.MARIADB ? "&sslMode=DISABLED" : "");
    }

    @Override
    public void crash() {
        process.destroyForcibly();
        Programs.waitFor(process, START_LIMIT);
    }

    @Override
    public void startAgain() {
        try {
            process = serve();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Process serve() throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--socket=" + directory.resolve("socket"),
                "--init-file=" + init()));
        options.addAll(
                switch (make) {
                    // Keys for encryption are made at each start, which takes long.
                    case MARIADB -> List.of("--ssl=0");
                    case MYSQL -> List.of("--mysqlx=0", "--disable-log-bin", "--auto-generate-certs=0");
                });
        Process started = launch(options);
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        while (!greets()) {
            if (Programs.waitFor(started, Duration.ofMillis(20)) || System.nanoTime() - deadline > 0) {
                started.destroyForcibly();
                throw new IOException(program + " has ended, or does not answer: " + Files.readString(log()));
            }
        }
        return started;
    }

    private List<String> command(List<String> options) {
        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL", program.toString()));
        command.addAll(
                List.of("--no-defaults", "--user=" + System.getProperty("user.name"), "--datadir=" + dataDirectory()));
        command.add("--tmpdir=" + directory); // a server that starts deletes all temporary tables that it finds there
        command.add("--innodb-buffer-pool-size=16M");
        command.add(make == Make.MYSQL ? "--innodb-redo-log-capacity=8M" : "--innodb-log-file-size=4M");
        if (!Durability.FSYNC) {
            command.add("--innodb-flush-log-at-trx-commit=2");
            command.add(make == Make.MYSQL ? "--innodb-flush-method=nosync" : "--debug-no-sync");
        }
        command.addAll(options);
        return command;
    }

    /** Starts the program on a thread of its own, because the kernel kills it when the thread ends that started it. */
    private Process launch(List<String> options) {
        CompletableFuture<Process> started = new CompletableFuture<>();
        Thread parent = new Thread(
                () -> {
                    try {
                        Process mine = Programs.builder(command(options))
                                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                                .start();
                        started.complete(mine);
                        mine.waitFor();
                    } catch (IOException | InterruptedException e) {
                        started.completeExceptionally(e);
                    }
                },
                program + " on " + port);
        parent.setDaemon(true);
        parent.start();
        return started.join();
    }

    /** Whether the server is ready. It listens earlier, but sends its greeting only then. */
    private boolean greets() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), GREETING_MILLIS);
            socket.setSoTimeout(GREETING_MILLIS);
            return socket.getInputStream().read() >= 0;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        crash();
        Ports.giveBack(port);
        try {
            Installation.remove(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
