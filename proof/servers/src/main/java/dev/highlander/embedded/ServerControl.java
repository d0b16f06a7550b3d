package dev.highlander.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The life of one server: its files, its guard, and the runs of its program one after another. */
final class ServerControl implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(60);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TIMEOUT_WITH_STRAYS = Duration.ofMillis(500);

    private static final String PORT_TAKEN = "Address already in use";
    private static final String LOCKED = "\"postmaster.pid\" already";
    private static final String STRAYS = "pre-existing shared memory block";

    /** Signs of an earlier run whose processes are still on their way out. */
    private static final String[] PASSING = {PORT_TAKEN, STRAYS, LOCKED};

    final int major;
    final DataDirectory data;
    private final Workspace.Run run;
    private final Guard guard;
    private final Map<String, String> settings;
    private volatile int port;
    private volatile String password = "";
    private volatile @Nullable Postmaster postmaster;
    private boolean closed;

    private ServerControl(PostgresServer.Builder how, DataDirectory data, Workspace.Run run) throws IOException {
        this.major = how.major;
        this.data = data;
        this.run = run;
        this.guard = Guard.over(run.folder());
        this.settings = how.settings;
    }

    static ServerControl start(PostgresServer.Builder how) {
        Installation.require(how.major);
        Workspace workspace = Workspace.open();
        Installation postgres = Installation.of(how.major, workspace);
        Account account = how.account != null ? how.account : Account.current();
        try {
            Workspace.Run run = workspace.newRun();
            ServerControl control = new ServerControl(how, new DataDirectory(run.data(), postgres, account), run);
            try {
                control.startFirst(how.standbyOf);
                return control;
            } catch (Throwable failure) {
                control.close();
                throw failure;
            }
        } catch (IOException e) {
            throw new PostgresServerException("Postgres " + how.major + " was not started: " + e.getMessage(), e);
        }
    }

    private synchronized void startFirst(@Nullable PostgresServer primary) throws IOException {
        if (primary == null) {
            data.init();
        } else {
            data.copyOf(primary);
        }
        password = data.password();
        choosePort();
        begin(true);
    }

    private void choosePort() throws IOException {
        Ports.giveBack(port);
        port = Ports.take();
        configure();
    }

    private void configure() throws IOException {
        Map<String, String> all = new LinkedHashMap<>(settings);
        all.put("listen_addresses", "127.0.0.1");
        all.put("port", Integer.toString(port));
        all.put("unix_socket_directories", "."); // relative: a path of any length will do
        data.configure(all);
    }

    synchronized void startAgain() {
        requireStopped();
        attempt("was not started", () -> begin(false));
    }

    private void begin(boolean mayMove) throws IOException {
        long begin = System.nanoTime();
        while (true) {
            String log = launch();
            if (log == null) {
                return;
            }
            long waited = System.nanoTime() - begin;
            if (!Advice.mentions(log, PASSING) || waited > TIMEOUT.toNanos()) {
                throw new PostgresServerException(
                        Advice.message("Postgres " + major + " did not start in " + data.path(), log));
            }
            if (mayMove && log.contains(PORT_TAKEN)) {
                choosePort();
            } else {
                if (log.contains(STRAYS) && waited > TIMEOUT_WITH_STRAYS.toNanos()) {
                    data.killStrays();
                } else if (log.contains(LOCKED) && waited > TIMEOUT_WITH_STRAYS.toNanos()) {
                    data.unlock();
                }
                pause();
            }
        }
    }

    /** Starts the program once, and returns its log if it ended instead of getting ready. */
    private @Nullable String launch() throws IOException {
        guard.expectServer();
        postmaster = null;
        Postmaster next = Postmaster.launch(data);
        boolean ready = false;
        try {
            ready = next.awaitReady(START_LIMIT);
            if (!ready) {
                return next.log();
            }
            postmaster = next;
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PostgresServerException("interrupted while Postgres " + major + " was starting", e);
        } finally {
            if (!ready) {
                next.kill();
                guard.expectNothing();
            }
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(50);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PostgresServerException("interrupted while waiting for an earlier server to end", e);
        }
    }

    synchronized void restart(Shutdown how) {
        stop(how);
        startAgain();
    }

    synchronized void stop(Shutdown how) {
        Postmaster running = running();
        attempt("was not stopped", () -> {
            if (!running.end(how, STOP_LIMIT)) {
                throw new PostgresServerException(Advice.message(
                        "Postgres " + major + " has not ended " + STOP_LIMIT.toSeconds() + " s after " + how,
                        running.log()));
            }
        });
        guard.expectNothing();
    }

    synchronized void crash() {
        running().kill();
        guard.expectNothing();
    }

    /** Makes a stopped server the standby of another, for its next start. */
    synchronized void follow(PostgresServer primary) {
        requireStopped();
        attempt("was not made a standby", () -> {
            data.killStrays();
            data.copyOf(primary);
            configure();
        });
    }

    synchronized void access(List<String> lines) {
        attempt("did not get its pg_hba.conf", () -> data.access(lines));
    }

    synchronized void certificate(String certificate, String key) {
        attempt("did not get its certificate", () -> data.certificate(certificate, key));
    }

    private interface Step {
        void take() throws IOException;
    }

    private void attempt(String failure, Step step) {
        try {
            step.take();
        } catch (IOException e) {
            throw new PostgresServerException("Postgres " + major + " " + failure + ": " + e.getMessage(), e);
        }
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            try {
                attempt("was not closed", this::end);
            } finally {
                Ports.giveBack(port);
            }
        }
    }

    private void end() throws IOException {
        Postmaster running = postmaster;
        if (running == null || !running.isAlive()) {
            data.killStrays();
        } else if (!running.end(Shutdown.IMMEDIATE, CLOSE_LIMIT)) {
            running.kill();
        }
        guard.expectNothing();
        guard.close();
        if (Files.exists(run.folder())) { // the guard was killed before us
            Guard.over(run.folder()).close();
        }
        run.close();
    }

    private void requireStopped() {
        if (closed || isRunning()) {
            throw new IllegalStateException("the server is " + (closed ? "closed" : "running"));
        }
    }

    private Postmaster running() {
        Postmaster current = postmaster;
        if (current == null || !current.isAlive()) {
            throw new IllegalStateException("the server is not running");
        }
        return current;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    boolean isRunning() {
        Postmaster current = postmaster;
        return current != null && current.isAlive();
    }

    long pid() {
        return running().pid();
    }

    int port() {
        return port;
    }

    String password() {
        return password;
    }
}
