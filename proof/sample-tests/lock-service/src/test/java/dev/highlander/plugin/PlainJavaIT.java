package dev.highlander.plugin;

import static dev.highlander.plugin.Sample.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.Status;
import dev.highlander.lock.Holder;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A plain Java program finds the sample's jar by its URL alone. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the URLs have Unix paths")
class PlainJavaIT {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @TempDir
    Path folder;

    @BeforeAll
    static void the_lock_service_comes_from_its_jar() throws Exception {
        assertThat(Sample.jar()).exists();
    }

    @Test
    void a_standby_takes_over_when_the_holder_is_closed() throws Exception {
        String url = Sample.url(folder);
        try (Highlander second = Highlander.connect(LockSettings.of(url).node(Node.named("second")))) {
            try (Highlander first = Highlander.connect(url)) {
                relay(first, "first");
                assertThat(next()).isEqualTo("first starts with token 1");
                relay(second, "second");
            }

            assertThat(List.of(next(), next())).containsExactly("first stops", "second starts with token 2");
            assertThat(Status.of(url).keys()).singleElement().satisfies(entry -> {
                assertThat(entry.key()).hasToString("relay");
                assertThat(entry.holder().map(Holder::node)).contains("second");
            });
            assertThat(second.status()).isEqualTo(Status.of(url));
            assertThat(Status.of(LockSettings.of(url).namespace(new Namespace("other")))
                            .keys())
                    .isEmpty();
        }
    }

    @Test
    void a_wrong_url_is_refused_with_a_remedy() {
        for (String url : List.of("folder:", "folder:locks", "folder://srv/locks")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Highlander.connect(url))
                    .withMessageContaining("folder:///srv/locks");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Highlander.connect(Sample.url(folder) + "?sync=true"))
                .withMessageContaining("\"sync\"");
    }

    @Test
    void a_missing_folder_is_reported_and_not_created() {
        Path missing = folder.resolve("missing");

        assertThatThrownBy(() -> Status.of(Sample.url(missing)))
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining(missing.toString());

        assertThat(missing).doesNotExist();
    }

    private void relay(Highlander node, String name) {
        node.run("relay", term -> {
            events.add(name + " starts with token " + term.token());
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add(name + " stops");
            }
        });
    }

    private String next() throws InterruptedException {
        return String.valueOf(events.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
}
