package dev.highlander;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessLifelines;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.time.Time;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "listen is refused there")
class WaitDespiteListenTest {
    private static final Logger LOG = Logger.getLogger("dev.highlander");
    private static final ChildSpec LOOP = ChildSpec.task("loop", new CountDownLatch(1)::await);

    @Test
    void one_line_names_the_child_that_may_outlive_the_process() throws InterruptedException {
        ChildSpec inner = ChildSpec.tree("inner", oneForOne(LOOP, ChildSpec.command("export", "sleep", "600")));

        assertThat(linesAboutListen(ChildSpec.tree("tree-with-command", oneForOne(LOOP, inner))))
                .singleElement()
                .asString()
                .contains("export");
    }

    @Test
    void a_tree_of_loops_gets_no_such_line() throws InterruptedException {
        assertThat(linesAboutListen(ChildSpec.tree("tree-of-loops", oneForOne(LOOP))))
                .isEmpty();
    }

    private static List<String> linesAboutListen(ChildSpec tree) throws InterruptedException {
        ProcessLifelines.at(new ListenAddress(InetAddress.getLoopbackAddress(), 0));
        List<String> lines = new CopyOnWriteArrayList<>();
        StreamHandler handler = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord line) {
                if (line.getLevel().equals(Level.INFO) && line.getMessage().matches(tree.id() + ":.*listen.*")) {
                    lines.add(line.getMessage());
                }
            }
        };
        LOG.addHandler(handler);
        ScriptedLocks locks = new ScriptedLocks(Time.system());
        Singleton singleton = Highlander.with(locks).withoutShutdownHook().start(tree);
        try (singleton) {
            locks.grantTo(locks.nextClaim());
            assertThat(singleton.awaitRunning(Duration.ofMinutes(2))).isTrue();
        } finally {
            singleton.await();
            LOG.removeHandler(handler);
        }
        return lines;
    }
}
