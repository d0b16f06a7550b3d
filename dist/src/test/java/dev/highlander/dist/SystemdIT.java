package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.dist.Packaged.Ended;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The unit of the examples under a running systemd, as two machines would have it: each instance stands for one. */
@Tag("thorough")
class SystemdIT {
    private static final Path UNITS = Path.of("/run/systemd/system");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private PostgresServer server;
    private String database;
    private Packaged packaged;
    private Path installed;

    @BeforeEach
    void install() throws Exception {
        assumeTrue(Files.isDirectory(UNITS), "systemd does not run here");
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can install a unit");
        packaged = Packaged.warm();
        assumeTrue(
                packaged.works("timeout 60 systemd-run --quiet --wait --collect -p DynamicUser=yes -p ProtectHome=yes"
                        + " -p SetCredential=config:x \"$JAVA_HOME/bin/java\" -version"),
                "systemd can't run such a unit here, or the unit does not see this Java");
        server = PostgresServer.shared(18);
        database = server.newDatabase();
        // The unit has a /tmp of its own.
        installed = Files.createTempDirectory(Path.of("/run"), "highlander-it");
        run("cp", "-r", packaged.home() + "/.", installed.toString());
        run("chmod", "755", installed.toString());
        Files.writeString(installed.resolve("config"), "postgres=" + server.libpqUrl(database) + "\nlease=8s\n");
        run("chmod", "600", installed + "/config");
        for (String instance : List.of("one", "two")) {
            Files.writeString(installed.resolve(instance + ".env"), "COMMAND=/bin/sleep\nARGUMENTS=1000\n");
        }
        String unit = Files.readString(packaged.home().resolve("examples/highlander@.service"));
        Files.writeString(
                unitFile(),
                unit.replace("/etc/highlander/", installed + "/")
                        .replace("/usr/bin/highlander", "/bin/sh " + installed + "/bin/highlander")
                        .replace("--key %i", "--key it --node %i")
                        .replaceAll("(?m)^(CacheDirectory|Environment)=.*", "")
                        .replace(
                                "[Install]",
                                "Environment=HIGHLANDER_CACHE= HIGHLANDER_JAVA_HOME=" + System.getProperty("java.home")
                                        + "\n\n[Install]"));
        run("systemctl", "daemon-reload");
    }

    @AfterEach
    void remove() throws Exception {
        if (installed != null) {
            run("systemctl", "stop", instance("one"), instance("two"));
            Files.delete(unitFile());
            run("systemctl", "daemon-reload");
            run("rm", "-r", installed.toString());
        }
        if (packaged != null) {
            packaged.close();
        }
        if (database != null) {
            server.dropDatabase(database);
        }
    }

    /** The name is that of the directory, so that two builds on one machine do not share a unit. */
    private Path unitFile() {
        return UNITS.resolve(installed.getFileName() + "@.service");
    }

    private String instance(String name) {
        return installed.getFileName() + "@" + name;
    }

    private String run(String... words) throws IOException, InterruptedException {
        Ended ended = packaged.run(List.of(words), "");
        assertThat(ended.status()).as(List.of(words) + ": " + ended.err()).isZero();
        return ended.out().strip();
    }

    private String property(String name, String unit) throws Exception {
        return run("systemctl", "show", "--property=" + name, "--value", unit);
    }

    private String state(String unit) throws Exception {
        return property("ActiveState", unit);
    }

    /** The state of the key, its holder and who waits. */
    private List<String> status() throws Exception {
        String line = packaged.run(
                        "status", "--config", installed.resolve("config").toString())
                .out()
                .lines()
                .skip(1)
                .findFirst()
                .orElse("");
        List<String> cells = new ArrayList<>(List.of(line.split(" {2,}")));
        return cells.size() < 7 ? cells : List.of(cells.get(1), cells.get(2), cells.get(6));
    }

    private void awaitStatus(String... expected) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThat(status()).containsExactly(expected));
    }

    @Test
    void a_standby_is_up_and_survives_a_reload_and_a_stop_hands_over() throws Exception {
        String one = instance("one");
        String two = instance("two");
        run("systemctl", "start", one);
        awaitStatus("running", "one", "nobody");
        run("systemctl", "start", two);
        awaitStatus("running", "one", "two");
        assertThat(List.of(state(one), state(two))).containsExactly("active", "active");
        String process = property("MainPID", two);
        run("systemctl", "reload", two);
        awaitStatus("running", "one", "two");
        assertThat(property("MainPID", two)).as("a standby that was reloaded").isEqualTo(process);

        run("systemctl", "stop", two);
        assertThat(state(two)).as("a standby that was stopped").isEqualTo("inactive");

        run("systemctl", "start", two);
        run("systemctl", "stop", one);
        assertThat(state(one)).as("a holder that was stopped").isEqualTo("inactive");
        awaitStatus("running", "two", "nobody");
    }
}
