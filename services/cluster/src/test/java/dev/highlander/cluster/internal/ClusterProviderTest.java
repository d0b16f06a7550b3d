package dev.highlander.cluster.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Status;
import dev.highlander.embedded.Ports;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterProviderTest {
    private static final String SECRET = "sixteen+characters=";

    private static LockService find(String url) {
        return LockServices.of(Context.PLAIN).find(LockSettings.of(url));
    }

    @Test
    void the_parameters_decide_the_lease_and_the_guarantee() {
        LockService service = find("cluster://orders/?peers=127.0.0.1:7800, [::1]:7801&quorum=2&detection=Quick");

        assertThat(service).hasToString("The peer cluster orders");
        assertThat(service.defaultLease()).isEqualTo(Lease.of(Duration.ofSeconds(2)));
        assertThat(service.guarantee(service.defaultLease()).neverTwo()).isTrue();
        assertThat(service.urlHasSecret()).isFalse();
        assertThat(find("cluster:orders?secret=" + SECRET).urlHasSecret()).isTrue();
    }

    /** Each of these would otherwise start a cluster that is alone, or one without its quorum. */
    @ParameterizedTest
    @CsvSource({
        "cluster://10.0.0.5:7800, only the cluster's name",
        "cluster://orders&quorum=2, only the cluster's name",
        "cluster://, name is empty",
        "cluster://orders?name=billing, one name in its URL",
        "cluster://orders?qourum=2, no setting \"qourum\"",
        "cluster://orders?quorum=two, a number of nodes",
        "cluster://orders?detection=fast, or patient",
        "cluster://orders?secret-file=/no/such/file, there is no such file",
    })
    void a_mistake_is_refused(String url, String message) {
        assertThatIllegalArgumentException().isThrownBy(() -> find(url)).withMessageContaining(message);
    }

    @Test
    @Tag("thorough")
    void a_member_and_a_visitor_read_the_status(@TempDir Path directory) throws Exception {
        String address = "127.0.0.1:" + Ports.take();
        String url = "cluster://orders?peers=" + address;
        Path file = Files.writeString(directory.resolve("secret"), SECRET + "\n");
        try (Highlander member = Highlander.connect(LockSettings.of(url + "&bind=" + address + "&secret-file=" + file)
                .node(Node.named("first")))) {
            member.run("relay", term -> new CountDownLatch(1).await());

            await().atMost(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(() -> {
                for (Status status : List.of(member.status(), Status.of(url + "&secret=" + SECRET))) {
                    assertThat(status.keys())
                            .extracting(entry -> entry.key() + " " + entry.state())
                            .containsExactly("relay RUNNING");
                }
            });
        }
    }
}
