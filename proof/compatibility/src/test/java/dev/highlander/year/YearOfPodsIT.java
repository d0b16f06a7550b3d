package dev.highlander.year;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.cluster.ClusterLocks;
import dev.highlander.embedded.Ports;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** One peer stays while a thousand pods come and go, each with a new name and address. */
@Tag("drills")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs many loopback addresses")
class YearOfPodsIT {
    /** JGroups keeps the name of a former member for up to seven minutes. */
    private static final Duration SETTLE = Duration.ofMinutes(8);

    private final int port = Ports.take();
    private final CompletableFuture<Term> firstTerm = new CompletableFuture<>();

    @Test
    void the_peer_keeps_its_key_and_nothing_of_them() throws Exception {
        try (Highlander stays = join("127.0.0.1")) {
            Term term = firstTerm.get(1, TimeUnit.MINUTES);

            Census.assertNothingGrows("pods", 100, pod -> comeAndGo(pod, stays), () -> 0L, SETTLE);

            assertThat(term.isHeld()).isTrue();
        }
    }

    private void comeAndGo(int number, Highlander stays) {
        try (Highlander pod = join("127.1." + number / 200 + "." + (number % 200 + 1))) {
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> pod.locks().condition().isReached() && ((ClusterLocks) stays.locks()).members() == 2);
        }
    }

    private Highlander join(String address) {
        String url = "cluster://year?bind=" + address + ":" + port + "&peers=127.0.0.1:" + port;
        Highlander node = Highlander.connect(LockSettings.of(url).node(Node.named("pod-" + address)));
        node.whenStuck(WhenStuck.REPORT).run("relay", term -> {
            firstTerm.complete(term);
            new CountDownLatch(1).await();
        });
        return node;
    }
}
