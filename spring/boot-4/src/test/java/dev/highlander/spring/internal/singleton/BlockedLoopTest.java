package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Term;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.Lifecycle;

/** The advice of docs/stop-in-time.md for a loop that waits on a socket. */
class BlockedLoopTest {
    private static final String VIRTUAL = "spring.threads.virtual.enabled=true";

    private final Ran ran = new Ran();

    @Test
    void with_virtual_threads_a_lost_key_ends_the_read() throws IOException {
        assertEnds(OfMethod.class, OfMethod::new, VIRTUAL);
        assertEnds(OfBean.class, OfBean::new, VIRTUAL);
    }

    @Test
    void on_every_java_a_hook_ends_the_read() throws IOException {
        assertEnds(WithHook.class, WithHook::new);
    }

    @Test
    void other_beans_keep_their_threads_and_a_thread_that_is_no_daemon_keeps_the_application_alive() {
        Fakes.granted()
                .withPropertyValues(VIRTUAL)
                .withBean(Service.class, () -> new Service(ran))
                .withBean(ChildSpec.class, () -> ChildSpec.task("spec", () -> ran.untilInterrupted(thread())))
                .run(context -> {
                    assertThat(ran.next()).startsWith("Thread[");
                    assertThat(ran.next()).startsWith("Thread[");
                    assertThat(Thread.getAllStackTraces().keySet())
                            .anyMatch(each -> each.getName().equals("highlander-keep-alive") && !each.isDaemon());
                });
    }

    private static String thread() {
        return Thread.currentThread().toString();
    }

    private <T> void assertEnds(Class<T> type, Function<Feed, T> loop, String... properties) throws IOException {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                Socket socket = new Socket(silent.getInetAddress(), silent.getLocalPort())) {
            Feed feed = new Feed(socket, new Ran());
            ApplicationContextRunner application =
                    Fakes.on(locks).withPropertyValues(properties).withBean(type, () -> loop.apply(feed));
            application.run(context -> {
                assertThat(feed.ran().next()).isEqualTo("reads");

                locks.lose(Key.of("feed"), Loss.DISCONNECTED);

                assertThat(feed.ran().next()).isEqualTo("ended");
            });
        }
    }

    record Feed(Socket socket, Ran ran) {
        void read() {
            ran.tell("reads");
            try {
                ran.tell("got " + socket.getInputStream().read());
            } catch (IOException e) {
                ran.tell("ended");
            }
        }

        void close() {
            try {
                socket.close();
            } catch (IOException e) {
                ran.tell("not closed");
            }
        }
    }

    record OfMethod(Feed feed) {
        @ClusterSingleton("feed")
        void loop() {
            feed.read();
        }
    }

    @ClusterSingleton("feed")
    record OfBean(Feed feed) implements Runnable {
        @Override
        public void run() {
            feed.read();
        }
    }

    record WithHook(Feed feed) {
        @ClusterSingleton("feed")
        void loop(Term term) {
            term.onStop(reason -> feed.close());
            feed.read();
        }
    }

    @ClusterSingleton("service")
    record Service(Ran ran) implements Lifecycle {
        @Override
        public void start() {
            ran.tell(thread());
        }

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }
}
