package dev.highlander.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Locks;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.LocksHealth;
import dev.highlander.spring.Log;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;

@Tag("slow")
class PlaceholderCheckTest {
    private final Log log = Log.of("dev.highlander.spring");

    @TempDir
    Path directory;

    @AfterEach
    void closeLog() {
        log.close();
    }

    private ApplicationContextRunner onLockFiles(String... properties) {
        return Fakes.plain()
                .withPropertyValues("highlander.locks=local", "highlander.local.directory=" + directory)
                .withPropertyValues(properties);
    }

    @Test
    void each_property_gives_a_refusal_or_a_warning() {
        assertThat(PropertyNameCheck.KNOWN).hasSizeGreaterThan(40).allSatisfy(name -> {
            String property = "highlander." + name + (name.equals("postgres.properties") ? ".sslmode" : "");
            log.all().clear();
            Fakes.granted().withPropertyValues(property + "=${UNSET}").run(context -> {
                if (context.getStartupFailure() == null) {
                    assertThat(log.all())
                            .filteredOn(line -> line.startsWith(property + " "))
                            .hasSize(1);
                } else {
                    assertThat(context).getFailure().hasStackTraceContaining("UNSET");
                }
            });
        });
    }

    @Test
    void a_url_an_address_and_a_schema_are_refused() {
        for (String property : List.of("url=file:${UNSET}", "address=http://${UNSET}:80", "jdbc.schema=${UNSET}")) {
            onLockFiles("highlander." + property)
                    .run(context -> assertThat(context).as(property).hasFailed());
        }
    }

    @Test
    void the_value_is_kept_and_the_warning_names_the_variable() {
        onLockFiles(
                        "highlander.node=a-$(POD)",
                        "highlander.namespace=${UNSET}",
                        "highlander.cluster.peers[0]=${PEER}:1")
                .run(context ->
                        assertThat(context.getBean(Locks.class).node().name()).isEqualTo("a-$(POD)"));

        assertThat(log.all())
                .anySatisfy(line -> assertThat(line).contains("highlander.node", "$(POD)"))
                .anySatisfy(line -> assertThat(line).contains("highlander.namespace", "${UNSET}", "Stop all nodes"))
                .anySatisfy(line -> assertThat(line).contains("highlander.cluster.peers", "${PEER}"));
    }

    @Test
    void only_a_guessable_secret_is_a_problem_of_the_health_and_no_credential_is_shown() {
        for (String secret : List.of("${HIDDEN}", "k3Jq${HIDDEN}")) {
            onLockFiles(
                            "highlander.cluster.secret=" + secret,
                            "highlander.postgres.password=${HIDDEN}",
                            "highlander.postgres.url=postgres://a:${HIDDEN}@127.0.0.1/b",
                            "highlander.postgres.properties.sslpassword=${HIDDEN}")
                    .run(context -> {
                        LocksHealth.Report health =
                                context.getBean(LocksHealth.class).report();

                        assertThat(health.up()).isTrue();
                        assertThat(health.details().containsKey("problems")).isEqualTo(secret.startsWith("$"));
                        assertThat(health.toString() + log.all()).doesNotContain("HIDDEN");
                    });
        }
    }

    /** One configuration often serves several lock services, or the command too, whose {@code HIGHLANDER_JDBC} names a group here. */
    @Test
    void a_property_that_is_not_used_does_not_prevent_the_start() {
        onLockFiles(
                        "highlander.redis.servers=${UNSET}",
                        "highlander.jdbc.portable=${UNSET}",
                        "highlander.jdbc=jdbc:h2:")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void a_variable_with_a_value_a_default_or_an_escape_gets_no_warning() {
        Properties own = new Properties();
        own.setProperty("stage", "test");
        PropertySourcesPlaceholderConfigurer configurer = new PropertySourcesPlaceholderConfigurer();
        configurer.setProperties(own);

        onLockFiles(
                        "highlander.namespace=${stage}",
                        "highlander.node=${UNSET:a}",
                        "highlander.cluster.name=\\${MEANT}",
                        "highlander.postgres.password=a$b$(%)")
                .withBean(PropertySourcesPlaceholderConfigurer.class, () -> configurer)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log.all()).noneMatch(line -> line.startsWith("highlander."));
    }
}
