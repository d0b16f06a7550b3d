package dev.highlander.internal.lifeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import dev.highlander.spi.Lifelines;
import dev.highlander.spi.Listen;
import dev.highlander.testlog.LogOfFailures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** One node announces an address of a kind that another one's JVM does not know: it still asks all others. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no fast takeover.")
@Tag("thorough")
class AddressThatCanNotBeDialledTest {
    /** Ends when the second of two has answered; the first one has an address of IPv6. */
    static final class Asks {
        private Asks() {}

        public static void main(String[] args) throws Exception {
            Lifelines lifelines =
                    new Watching("asks", Listen.parse("127.0.0.1:0"), Lease.of(Duration.ofMinutes(5))).lifelines;
            lifelines.watch(new LinkedHashSet<>(List.of(RunId.random().hex() + " [::1]:1", lifelines.announcement())));
            Await.until(() -> lifelines.answering() > 0);
            System.exit(0);
        }
    }

    @Test
    void the_others_are_asked_all_the_same() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.net.preferIPv4Stack=true",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Asks.class.getName())
                .redirectError(LogOfFailures.ofChild())
                .start();
        try {
            assertThat(process.waitFor(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
