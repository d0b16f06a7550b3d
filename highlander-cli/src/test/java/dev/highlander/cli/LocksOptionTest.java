package dev.highlander.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.cli.input.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code --locks URL}, and the options that are short for it. */
@Tag("slow")
class LocksOptionTest {
    private record Result(int status, String out, String err) {}

    private static Result run(Map<String, String> environment, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = new Cli(environment, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8))
                .run(line.split(" "));
        return new Result(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgres://db/app --ledger                       | --postgres postgres://db/app --ledger
            jdbc:postgresql://db/app                         | --postgres jdbc:postgresql://db/app
            tables:jdbc:postgresql://db/app                  | --jdbc jdbc:postgresql://db/app
            jdbc:mysql://db/app --jdbc-schema ops            | --jdbc jdbc:mysql://db/app --jdbc-schema ops
            cluster://orders?quorum=2&detection=quick        | --cluster orders --quorum 2 --detection quick
            cluster://orders?detection=quick --quorum 2      | --cluster orders --quorum 2 --detection quick
            file:///var/lock/app                             | --local --directory /var/lock/app
            file:                                            | --local
            """)
    @NeedsUnix
    void a_url_means_what_its_short_form_means(String url, String shortForm) {
        Result byUrl = run(Map.of(), "explain --locks " + url);

        assertThat(byUrl.status).as(byUrl.err).isZero();
        assertThat(byUrl).isEqualTo(run(Map.of(), "explain " + shortForm));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --locks file: --local                           | Both --locks and --local are given
            --locks file: --lease 5s                        | --lease has no meaning with the URL of --locks
            --locks cluster://c --ledger                    | --ledger has no meaning with the URL of --locks
            --locks file: --quorum 2                        | --quorum applies only to a peer cluster
            --locks cluster://c?quorum=2 --quorum 3         | quorum has two values
            --locks postgres://app:s3cret@db/app            | Put the URL into HIGHLANDER_LOCKS
            --locks jdbc:mysql://db/app?password=s3cret     | Put the URL into HIGHLANDER_LOCKS
            --locks cluster://c?secret=s3cret-s3cret-s3cret | Put the URL into HIGHLANDER_LOCKS
            --locks etcd://db --drivers pom.xml             | --drivers names a file
            --locks etcd://:s3cret@db                       | Jars of further lock services go into
            """)
    void a_contradiction_or_a_visible_secret_is_refused(String options, String message) {
        Result result = run(Map.of(), "explain " + options);

        assertThat(result.status).isEqualTo(64);
        assertThat(result.err).contains(message).doesNotContain("s3cret");
    }

    @Test
    void another_name_of_a_cluster_does_not_drop_the_quorum_of_a_url() {
        Result result = run(Map.of("HIGHLANDER_LOCKS", "cluster://orders?quorum=2"), "explain --cluster backup");

        assertThat(result.status).isEqualTo(64);
        assertThat(result.err).contains("drop its parameters");
    }

    @Test
    void the_url_of_a_spring_application_is_not_ignored_in_silence() {
        Result result = run(Map.of("HIGHLANDER_URL", "file:", "DATABASE_URL", "postgres://db/app"), "explain");

        assertThat(result.err).contains("Set HIGHLANDER_LOCKS too");
    }

    @Test
    void the_variable_may_belong_to_a_spring_application() {
        Result result = run(Map.of("HIGHLANDER_LOCKS", "jdbc", "DATABASE_URL", "postgres://db/app"), "explain");

        assertThat(result.out).startsWith("Postgres at ");
    }

    @Test
    void the_url_of_a_java_program_shows_its_keys(@TempDir Path directory) throws Exception {
        String url = directory.toUri().toString();
        try (Highlander highlander = Highlander.connect(url)) {
            assertThat(highlander
                            .run("relay", term -> new CountDownLatch(1).await())
                            .awaitRunning(Duration.ofMinutes(1)))
                    .isTrue();

            assertThat(run(Map.of("HIGHLANDER_LOCKS", url), "status").out).containsPattern("relay +held");
        }
    }

    /** Otherwise a user who gives {@code --quorum 2} beside a {@code DATABASE_URL} would rely on a quorum that does not exist. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            explain --quorum 2                | --quorum applies only to a peer cluster.
            explain --detection quick         | --detection applies only to a peer cluster.
            explain --insecure                | --insecure applies only to a peer cluster.
            explain --cluster c --directory d | --directory applies only to lock files.
            """)
    void an_option_of_another_lock_service_is_refused(String line, String expected) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Map<String, String> environment =
                Map.of("DATABASE_URL", "postgres://localhost:1/none", "HIGHLANDER_PEERS", "a:1");

        int status = new Cli(environment, System.out, new PrintStream(err, true)).run(line.split(" "));

        assertThat(err.toString(StandardCharsets.UTF_8)).startsWith("highlander: " + expected);
        assertThat(status).isEqualTo(ExitStatus.USAGE);
    }
}
