package dev.highlander.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A Valkey server on a port of 127.0.0.1. It writes a dump only on {@code SAVE}, and dies with this JVM. Needs {@code setpriv}, and
 * the program itself. {@code -Dhighlander.redis=redis-server} starts Redis instead.
 */
public final class RedisServer implements LocalServer {
    private static final String PROGRAM = System.getProperty("highlander.redis", "valkey-server");
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final int port;
    private final Path directory;
    private final boolean isSentinel;
    private volatile Process process;

    RedisServer(int port, boolean isSentinel, List<String> settings) {
        this.port = port;
        this.isSentinel = isSentinel;
        try {
            directory = MemoryFolders.create("highlander-redis-");
            List<String> lines = new ArrayList<>(List.of("bind 127.0.0.1", "port " + port, "dir " + directory));
            lines.add("user admin on >admin ~* &* +@all"); // so that a test may restrict the default user
            if (!isSentinel) {
                lines.addAll(List.of("save \"\"", "repl-diskless-sync-delay 0"));
            }
            lines.addAll(settings);
            Files.write(directory.resolve("conf"), lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process = serve();
    }

    /** Whether the program is on this machine. */
    public static boolean isInstalled() {
        return missing().isEmpty();
    }

    /** The reason why a test without the program is skipped. */
    public static String missing() {
        return Programs.missing(PROGRAM, "setpriv").orElse("");
    }

    /** Starts an empty server. {@code settings} are further lines of its configuration. */
    public static RedisServer start(String... settings) {
        return new RedisServer(Ports.take(), false, List.of(settings));
    }

    /** Starts a Sentinel. {@code settings} say what it monitors. */
    public static RedisServer startSentinel(String... settings) {
        return new RedisServer(Ports.take(), true, List.of(settings));
    }

    @Override
    public int port() {
        return port;
    }

    /** The URL of this server as the only one. */
    public String url() {
        return url(port);
    }

    @Override
    public String url(int at) {
        return "redis://127.0.0.1:" + at + "?servers=1";
    }

    @Override
    public long pid() {
        return process.pid();
    }

    /** Holds {@code dump.rdb}, which the server loads when it starts. */
    @Override
    public Path dataDirectory() {
        return directory;
    }

    /**
     * Runs a command with all rights. The parts of a list are returned one on each line.
     *
     * @throws UncheckedIOException if the server is unreachable, or answers with an error
     */
    public String command(String... words) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            socket.getOutputStream().write((request("AUTH", "admin", "admin") + request(words)).getBytes(UTF_8));
            InputStream in = new BufferedInputStream(socket.getInputStream());
            reply(in);
            return reply(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a field of {@code INFO}, or an empty text. */
    public String info(String field) {
        return command("INFO", "everything")
                .lines()
                .filter(line -> line.startsWith(field + ":"))
                .map(line -> line.substring(field.length() + 1))
                .findFirst()
                .orElse("");
    }

    private static String request(String... words) {
        StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            text.append("$" + word.getBytes(UTF_8).length + "\r\n" + word + "\r\n");
        }
        return text.toString();
    }

    private static String reply(InputStream in) throws IOException {
        String line = line(in);
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '-' -> throw new IOException(rest);
            case '$' -> {
                int length = Integer.parseInt(rest);
                yield length < 0 ? "" : new String(in.readNBytes(length + 2), 0, length, UTF_8);
            }
            case '*' -> {
                List<String> parts = new ArrayList<>();
                for (int left = Integer.parseInt(rest); left > 0; left--) {
                    parts.add(reply(in));
                }
                yield String.join("\n", parts);
            }
            default -> rest;
        };
    }

    private static String line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.write(next);
        }
        return line.toString(UTF_8).stripTrailing();
    }

    @Override
    public void crash() {
        process.destroyForcibly();
        Programs.waitFor(process, LIMIT);
    }

    @Override
    public void startAgain() {
        process = serve();
    }

    private Process serve() {
        Process started = launch();
        await(started, "answer", () -> command("PING").equals("PONG"));
        return started;
    }

    /** Waits while this server lives. A command that fails counts as false. */
    void await(String what, BooleanSupplier condition) {
        await(process, what, condition);
    }

    private void await(Process server, String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!holds(condition)) {
            if (Programs.waitFor(server, Duration.ofMillis(50)) || System.nanoTime() - deadline > 0) {
                server.destroyForcibly();
                throw new IllegalStateException(PROGRAM + " has ended, or does not " + what + ": " + log());
            }
        }
    }

    private static boolean holds(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    public String log() {
        try {
            return Files.readString(directory.resolve("log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Process launch() {
        Path program = Programs.find(PROGRAM).orElseThrow(() -> new IllegalStateException(missing()));
        String conf = directory.resolve("conf").toString();
        return Programs.launch(
                program, isSentinel ? List.of(conf, "--sentinel") : List.of(conf), directory.resolve("log"));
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
