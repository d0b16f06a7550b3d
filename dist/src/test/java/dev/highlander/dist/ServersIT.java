package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.dist.Packaged.Ended;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The packaged driver on servers that can't be used. The tests of services/postgres cover the other refusals. */
@Tag("thorough")
class ServersIT {

    private Packaged packaged;

    @BeforeEach
    void unpack() throws Exception {
        packaged = Packaged.warm();
    }

    @AfterEach
    void remove() {
        packaged.close();
    }

    private void assertRefused(String url, String code) throws Exception {
        Ended ended = packaged.with("DATABASE_URL", url).run("run", "--key=k", "--connect-timeout=2m", "echo", "up");

        assertThat(ended.status()).as(ended.err()).isEqualTo(78);
        assertThat(ended.err()).contains("[" + code + "]").doesNotContain("Exception", "s3cret");
        assertThat(ended.err().lines()).allMatch(line -> line.startsWith("highlander: "));
        assertThat(ended.out()).isEmpty();
    }

    @Test
    void a_wrong_password() throws Exception {
        int port = PostgresServer.shared(18).port();

        assertRefused("postgres://postgres:s3cret@127.0.0.1:" + port + "/postgres", "AUTHENTICATION");
    }

    @Test
    void a_server_that_is_too_old() throws Exception {
        assumeTrue(PostgresServer.majors().contains(13), "no Postgres 13 for this platform");
        try (PostgresServer old = PostgresServer.start(13)) {
            assertRefused(old.libpqUrl("postgres"), "SERVER_TOO_OLD");
        }
    }

    /** Through an outage of the server, and without a terminal. */
    @Test
    void status_watch_tells_of_changes_and_survives_an_outage() throws Exception {
        try (PostgresServer own = PostgresServer.start(18)) {
            packaged.with("DATABASE_URL", own.libpqUrl("postgres"));
            Process watch = start("status", "--watch", "--interval", "1s");
            Process holder = start(
                    "run",
                    "--key",
                    "job",
                    "--lease",
                    "8s",
                    "--stop-on-outage",
                    "--node",
                    "web-1",
                    "--",
                    "sleep",
                    "1000");
            try (BufferedReader lines = watch.inputReader()) {
                await(lines, "job running on web-1");
                own.stop(Shutdown.IMMEDIATE);
                await(lines, "[");
                own.startAgain();
                await(lines, "reachable again");
                await(lines, "job running on web-1");
                watch.toHandle().destroy();
                assertThat(watch.waitFor()).isEqualTo(143);
            } finally {
                watch.toHandle().destroyForcibly();
                holder.toHandle().destroy();
                holder.waitFor();
            }
        }
    }

    private Process start(String... args) throws IOException {
        List<String> words = new ArrayList<>(List.of(packaged.launcher().toString()));
        words.addAll(List.of(args));
        return packaged.builder(words).redirectError(Redirect.DISCARD).start();
    }

    /** Within the time that every test has. */
    private static void await(BufferedReader lines, String part) throws IOException {
        String line = lines.readLine();
        while (line != null && !line.contains(part)) {
            line = lines.readLine();
        }
        assertThat(line).as(part).isNotNull();
    }
}
