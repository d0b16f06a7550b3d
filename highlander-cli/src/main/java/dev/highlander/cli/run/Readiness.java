package dev.highlander.cli.run;

import dev.highlander.time.Time;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Waits until a command is ready. Each start has its own instance. */
final class Readiness {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    private static final long POLL_NANOS = 100_000_000L;
    private static final int CONNECT_MILLIS = 1_000;
    private static final long CHECK_SECONDS = 10;

    private final ReadyWhen when;
    private final Launch launch;
    /** The script that runs at this moment, if any. */
    private volatile @Nullable Process checking;

    Readiness(ReadyWhen when, Launch launch) {
        this.when = when;
        this.launch = launch;
    }

    /** Completes {@code ready} as soon as the command is ready. Gives up when other code completes {@code ready}. */
    void await(String name, CompletableFuture<Boolean> ready) {
        if (when instanceof ReadyWhen.Line) {
            launch.tap().ifPresent(tap -> tap.seen().thenRun(() -> ready.complete(true)));
            return;
        }
        // Register once, not for each script: a start may take hours, and the callbacks would pile up.
        var _ = ready.thenRun(this::callOff);
        Time.system().fork(name + "-ready", () -> poll(ready));
    }

    private void poll(CompletableFuture<Boolean> ready) {
        while (!ready.isDone()) {
            if (isReady(ready)) {
                ready.complete(true);
                return;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private boolean isReady(CompletableFuture<Boolean> ready) {
        try {
            return switch (when) {
                case ReadyWhen.Port port -> accepts(port);
                case ReadyWhen.Check check -> succeeds(check, ready);
                case ReadyWhen.Line _ -> false;
            };
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "Not ready yet.", e);
            return false;
        }
    }

    private static boolean accepts(ReadyWhen.Port port) {
        List<String> hosts = port.host().isEmpty() ? List.of("127.0.0.1", "::1") : List.of(port.host());
        for (String host : hosts) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(host, port.number()), CONNECT_MILLIS);
                return true;
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "Not ready yet.", e);
            }
        }
        return false;
    }

    private boolean succeeds(ReadyWhen.Check check, CompletableFuture<Boolean> ready) throws IOException {
        Process process = launch.startCheck(check.script());
        checking = process;
        if (ready.isDone()) {
            callOff(); // the callback may have run before checking was set
        }
        try {
            return Program.endsWithin(process, CHECK_SECONDS) && process.exitValue() == 0;
        } finally {
            checking = null;
        }
    }

    private void callOff() {
        Process present = checking;
        if (present != null) {
            present.destroyForcibly();
        }
    }
}
