package dev.highlander.cli.place;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.StubLocks;
import dev.highlander.cli.log.LogFormat;
import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Condition;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterPlaceTest {
    @Test
    void a_cluster_that_looks_for_others_does_not_look_hung() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        StubLocks locks = new StubLocks();
        locks.condition = Condition.connecting();
        LockService cluster = LockServices.of(Context.PLAIN).find(LockSettings.of("cluster://orders"));
        try (Narrator narrator = new Narrator(new PrintStream(err, true), false, LogFormat.TEXT, Map.of(), false)) {
            new LockServiceClient("cluster", Namespace.DEFAULT, cluster, new Drivers(Drivers.USUAL_FOLDER, null))
                    .tellWait(locks, narrator);

            Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> err.size() > 0);
        }
        assertThat(err.toString(Charset.defaultCharset()).lines())
                .containsExactly("highlander: looking for other nodes of the cluster, for some seconds");
    }
}
