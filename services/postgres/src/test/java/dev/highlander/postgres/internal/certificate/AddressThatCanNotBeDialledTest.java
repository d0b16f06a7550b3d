package dev.highlander.postgres.internal.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.Announcement;
import dev.highlander.postgres.Lifeline;
import dev.highlander.postgres.ListenAddress;
import dev.highlander.postgres.Nodes;
import dev.highlander.postgres.RunId;
import dev.highlander.testlog.LogOfFailures;
import dev.highlander.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** One node announces an address of a kind that another one's JVM does not know: it still asks all others. */
@DisabledOnOs(OS.WINDOWS)
class AddressThatCanNotBeDialledTest {
    /** Ends when the second of two has answered; the first one has an address of IPv6. */
    static final class Asks {
        private Asks() {}

        public static void main(String[] args) throws Exception {
            RunId run = RunId.random();
            Lifeline lifeline = Lifeline.open(run, ListenAddress.parse("127.0.0.1:0"), remark -> {});
            LifelineCaller lifelines = new LifelineCaller(
                    "asks", Lease.of(Duration.ofMinutes(5)), Time.system(), hungUp -> {}, certified -> {});
            lifelines.watch(new LinkedHashSet<>(List.of(
                    new Announcement(RunId.random(), ListenAddress.parse("[fd00::1]:1")),
                    new Announcement(run, lifeline.address()))));
            while (lifelines.answering() == 0) {
                LockSupport.parkNanos(5_000_000);
            }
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
            assertThat(process.waitFor(Nodes.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
