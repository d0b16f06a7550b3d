package dev.highlander;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ScriptedLocks.ScriptedHold;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.time.Time;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A JVM that has really connected to a debugger, whose task is stuck when its key is lost. */
@Tag("thorough")
class BreakpointTest {
    private static final String WARNING = "A debugger has launched this JVM";

    /** The optional argument is the setting {@code when-stuck}. */
    static final class Application {
        private Application() {}

        public static void main(String[] args) throws Exception {
            ScriptedLocks locks = new ScriptedLocks(Time.system());
            Highlander node = Highlander.with(locks);
            Semaphore began = new Semaphore(0);
            (args.length == 0 ? node : node.whenStuck(WhenStuck.valueOf(args[0]))).start(ChildSpec.task("stuck", () -> {
                began.release();
                new Semaphore(0).acquireUninterruptibly();
            }));
            Claimant claimant = locks.nextClaim();
            ScriptedHold hold = locks.grantTo(claimant);
            began.acquire();
            hold.deadBy = Time.system().nanos();
            claimant.lost(hold, Loss.DISCONNECTED);

            // A halt would come 50 ms after the loss.
            boolean _ = new Semaphore(0).tryAcquire(args.length == 0 ? 3 : 60, TimeUnit.SECONDS);
            Runtime.getRuntime().halt(0);
        }
    }

    private record End(int status, String log) {}

    private static End launch(String... setting) throws Exception {
        try (ServerSocket debugger = new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            List<String> words = new ArrayList<>(ShutdownOfTheJvmTest.java(Application.class));
            words.add(
                    1,
                    "-agentlib:jdwp=transport=dt_socket,server=n,suspend=n,address=127.0.0.1:"
                            + debugger.getLocalPort());
            words.addAll(List.of(setting));
            Process jvm = new ProcessBuilder(words).redirectErrorStream(true).start();
            debugger.setSoTimeout(60_000);
            try (Socket line = debugger.accept()) {
                line.getOutputStream().write("JDWP-Handshake".getBytes(US_ASCII));
                String log = new String(jvm.getInputStream().readAllBytes(), UTF_8);
                return new End(jvm.waitFor(), log);
            } finally {
                jvm.destroyForcibly();
            }
        }
    }

    @Test
    void by_default_it_goes_on_and_has_warned_once() throws Exception {
        End end = launch();

        assertThat(end.status).isZero();
        assertThat(end.log).containsOnlyOnce(WARNING);
    }

    @Test
    void an_explicit_setting_wins_and_the_halt_mentions_breakpoints() throws Exception {
        End end = launch("HALT");

        assertThat(end.status).isEqualTo(WhenStuck.EXIT_STATUS);
        assertThat(end.log).contains("breakpoint").doesNotContain(WARNING);
    }
}
