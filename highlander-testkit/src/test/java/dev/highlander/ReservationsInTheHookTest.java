package dev.highlander;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.lock.Lease;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ReservationsInTheHookTest {
    @Test
    void the_hook_gives_up_the_reservations_of_all_that_it_will_close_before_it_stops_anything() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process application = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), Application.class.getName())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(new String(application.getInputStream().readAllBytes(), UTF_8))
                    .contains("4 run, and [started-without-hook, wrapped-without-hook] are reserved");
        } finally {
            application.destroyForcibly();
        }
    }

    /** Reports from the stop of its web server, which the hook stops first. */
    static final class Application {
        private static final Highlander NODE = Highlander.with(new ReservingLocks()
                .around(FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic()));

        private Application() {}

        public static void main(String[] args) throws InterruptedException {
            NODE.start(component("started"));
            NODE.withoutShutdownHook().start(component("started-without-hook"));
            oneForOne(NODE.wrap(component("wrapped"))).start();
            oneForOne(NODE.wrap(component("wrapped-without-hook")))
                    .withoutShutdownHook()
                    .start();
            oneForOne(ChildSpec.component("web", () -> {}, Application::report).shutdown(Shutdown.forEver()))
                    .start();
            awaitReserved(4);
            System.exit(0);
        }

        private static ChildSpec component(String key) {
            return ChildSpec.component(key, () -> {}, () -> {});
        }

        private static void report() {
            List<String> reserved = awaitReserved(2);
            long running =
                    NODE.singletons().stream().filter(Singleton::isRunning).count();
            System.out.println(running + " run, and " + reserved + " are reserved");
        }

        private static List<String> awaitReserved(int count) {
            return await().atMost(Duration.ofMinutes(1)).until(Application::reserved, keys -> keys.size() == count);
        }

        private static List<String> reserved() {
            return NODE.singletons().stream()
                    .filter(each -> each.isRunning() && NodeHealth.reservationOf(each) == Kind.RESERVED)
                    .map(each -> each.key().toString())
                    .sorted()
                    .toList();
        }
    }
}
