package dev.highlander;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A child that eats up the heap takes memory from the thread that watches its deadline, too. That thread must survive and keep its
 * next timer, or the child would run on after its key is lost.
 */
@Tag("thorough")
class ExhaustedHeapTest {
    /** What is run in a JVM of its own. */
    static final class Application {
        private static final Time TIME = Time.system();

        private Application() {}

        /** Looks again and again, as whoever watches a lease does. */
        private static final class Watchdog implements Runnable {
            private final Agenda agenda = TIME.agenda("watchdog");
            private final CountDownLatch established = new CountDownLatch(1000);
            private final CountDownLatch survived = new CountDownLatch(1);
            private volatile boolean eaten;

            @Override
            public void run() {
                established.countDown();
                if (eaten) {
                    survived.countDown();
                }
                agenda.at(TIME.nanos() + 100_000, this);
            }
        }

        public static void main(String[] args) throws InterruptedException {
            Watchdog watchdog = new Watchdog();
            watchdog.run();
            watchdog.established.await();
            eatFor(1_000_000_000);

            watchdog.eaten = true;
            System.out.println(watchdog.survived.await(120, SECONDS) ? "still watches" : "sees nothing any more");
            Runtime.getRuntime().halt(0);
        }

        /** To the last byte. */
        private static void eatFor(long nanos) {
            long end = TIME.nanos() + nanos;
            Object @Nullable [] all = null;
            for (int size = 1 << 16; TIME.nanos() < end; size = Math.max(size, 2)) {
                try {
                    Object[] next = new Object[size];
                    next[0] = all;
                    all = next;
                } catch (OutOfMemoryError e) {
                    size /= 2;
                }
            }
        }
    }

    @Test
    void who_watches_deadlines_outlives_it() throws Exception {
        List<String> command = new ArrayList<>(ShutdownOfTheJvmTest.java(Application.class));
        command.add(1, "-Xmx16m");
        Process jvm = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String said = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(jvm.waitFor(120, SECONDS)).isTrue();
        assertThat(said.strip()).isEqualTo("still watches");
    }
}
