package dev.highlander.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.embedded.Ports;
import dev.highlander.job.JobSpec;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** A list on the page, in a real browser. Its node uses lock files, so that it starts without a wait. */
@EnabledOnOs(OS.LINUX)
class ListedJobsPageIT {
    private static final String TOKEN = "the password of this test";

    private final Belongings belongings = new Belongings();

    @AfterEach
    void stop() {
        belongings.close();
    }

    private URI startPage(String locks, Path folder) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), TOKEN);
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
        int port = Ports.take();
        List<String> command = new ArrayList<>(Browser.LAUNCHER);
        command.addAll(List.of("page", "--locks", locks, "--http", "" + port, "--control", "--token-file", "" + token));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("page.log").toFile());
        builder.environment().keySet().removeIf(variable -> variable.startsWith("HIGHLANDER_"));
        builder.environment().put("HIGHLANDER_CONFIG", "/dev/null");
        Process page = builder.start();
        AutoCloseable _ = belongings.keep(() -> page.destroyForcibly().waitFor());
        URI address = URI.create("http://127.0.0.1:" + port + "/");
        URL state = address.resolve("api/state").toURL();
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .untilAsserted(() -> state.openStream().close());
        return address;
    }

    @Test
    void a_list_is_summed_up_and_one_of_its_jobs_is_found_started_and_stopped(@TempDir Path folder) throws Exception {
        Browser browser = belongings.keep(new Browser());
        String locks = folder.resolve("locks").toUri().toString();
        Highlander node = belongings.keep(Highlander.connect(locks));
        var _ = node.schedule(JobSpec.listing("reports", Duration.ofHours(1), jobs -> {
                    for (int row = 0; row < 20; row++) {
                        jobs.add("t" + row, "@yearly", "UTC", run -> new CountDownLatch(1).await());
                    }
                    jobs.add("martian", "@yearly", "Mars/Olympus", run -> {});
                })
                .errorHandler((run, error) -> {}));

        browser.open(startPage(locks, folder));
        assertThat(browser.awaitText("body", "lists 21 jobs", "1 failing", "martian", "Mars/Olympus"))
                .doesNotContain("t17");

        browser.click(".keys .name a");
        browser.type("#listed", "t17" + Keys.ENTER);
        String card = "[data-id='job t17']";
        browser.awaitText(card, "The job has not run yet.");

        browser.type("button[aria-label='Run now: reports/t17']", Keys.ENTER);
        browser.type("dialog[open] input[name=token]", TOKEN + Keys.ENTER);
        browser.awaitText(card + " .runs", "Running");

        browser.type("button[aria-label='Stop run: reports/t17']", Keys.ENTER);
        browser.type("dialog[open] .primary", Keys.ENTER);
        browser.awaitText(card + " .runs", "it was told to stop by");
        assertThat(browser.errors()).isEmpty();
    }
}
