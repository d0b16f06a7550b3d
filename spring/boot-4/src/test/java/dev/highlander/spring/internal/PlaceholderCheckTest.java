package dev.highlander.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Locks;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderProperties;
import dev.highlander.spring.Log;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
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
    void a_url_and_an_address_are_refused() {
        for (String property : List.of("url=file:${UNSET}", "address=http://${UNSET}:80")) {
            onLockFiles("highlander." + property)
                    .run(context -> assertThat(context).as(property).hasFailed());
        }
    }

    @Test
    void a_property_that_says_where_the_keys_are_is_refused_by_its_name() {
        """
            locks=local namespace=${UNSET}
            locks=local local.directory=target/$(UNSET)
            locks=cluster cluster.name=${UNSET}
            locks=cluster cluster.secret=${UNSET_CLUSTER_SECRET}
            url=cluster://$(UNSET)
            url=jdbc:h2:mem:locks jdbc.schema=${UNSET}
            postgres.url=postgres://127.0.0.1/${UNSET}
            postgres.url=postgres://127.0.0.1/a postgres.ledger=true postgres.ledger-schema=${UNSET}
            """.lines().forEach(this::assertLastIsRefused);
    }

    private void assertLastIsRefused(String given) {
        String[] properties = Stream.of(given.split(" ", -1))
                .map(each -> "highlander." + each)
                .toArray(String[]::new);
        String last = properties[properties.length - 1].split("=", 2)[0];

        Fakes.plain()
                .withPropertyValues(properties)
                .run(context -> assertThat(context)
                        .as(given)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContainingAll(last + " contains", "stop them first"));

        assertThat(log.all()).noneMatch(line -> line.startsWith(last));
    }

    @Test
    void a_test_and_an_escape_keep_the_namespace_as_it_is_written() {
        ApplicationContextRunner test = onLockFiles("highlander.namespace=${UNSET}")
                .withInitializer(
                        context -> context.getBeanFactory().registerSingleton("highlanderTestContextMark", ""));

        for (ApplicationContextRunner application : List.of(test, onLockFiles("highlander.namespace=\\${UNSET}"))) {
            application.run(context ->
                    assertThat(context.getBean(Locks.class).toString()).contains("${UNSET}"));
        }
    }

    @Test
    void a_misspelt_namespace_is_refused_unless_the_right_one_is_set_too() {
        onLockFiles("highlander.namspace=shop")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContaining("highlander.namspace"));

        for (String harmless : List.of("highlander.namespace=shop highlander.namspace=shop", "highlander.name=shop")) {
            onLockFiles(harmless.split(" ", -1))
                    .run(context -> assertThat(context).hasNotFailed());
        }
    }

    @Test
    void any_other_value_is_kept_and_the_warning_names_the_variable() {
        onLockFiles(
                        "highlander.node=a-$(POD)",
                        "highlander.cluster.name=${UNSET}",
                        "highlander.cluster.peers[0]=${PEER}:1")
                .run(context ->
                        assertThat(context.getBean(Locks.class).node().name()).isEqualTo("a-$(POD)"));

        assertThat(log.all())
                .anySatisfy(line -> assertThat(line).contains("highlander.node", "$(POD)"))
                .anySatisfy(line -> assertThat(line).contains("highlander.cluster.name", "${UNSET}"))
                .anySatisfy(line -> assertThat(line).contains("highlander.cluster.peers", "${PEER}"));
    }

    @Test
    void no_warning_shows_a_credential() {
        onLockFiles(
                        "highlander.cluster.secret=${HIDDEN}",
                        "highlander.postgres.password=${HIDDEN}",
                        "highlander.postgres.url=postgres://a:${HIDDEN}@127.0.0.1/b",
                        "highlander.postgres.properties.sslpassword=${HIDDEN}")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log.all()).filteredOn(line -> line.contains("unresolved")).hasSize(4);
        assertThat(log.all().toString()).doesNotContain("HIDDEN");
    }

    /** One configuration often serves several lock services, or the command too, whose {@code HIGHLANDER_JDBC} names a group here. */
    @Test
    void a_property_that_is_not_used_does_not_prevent_the_start() {
        onLockFiles(
                        "highlander.redis.servers=${UNSET}",
                        "highlander.jdbc.portable=${UNSET}",
                        "highlander.jdbc.schema=${UNSET}",
                        "highlander.jdbc=jdbc:h2:")
                .run(context -> assertThat(context).hasNotFailed());
        onLockFiles(
                        "highlander.redis=redis://cache",
                        "highlander.jobs=/etc/jobs.yaml",
                        "highlander.page.show-output=${UNSET}",
                        "highlander.stop-on-outage=${UNSET}",
                        "highlander.postgres.job-records=${UNSET}",
                        "highlander.postgres.quiet-heartbeats=${UNSET}",
                        "highlander.postgres.synchronous-heartbeats=${UNSET}")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void a_wrong_value_that_is_used_prevents_the_start() {
        for (String name : List.of("candidate", "outlast", "stored-requests-only", "jobs.anew-each-term", "lease")) {
            onLockFiles("highlander." + name + "=perhaps")
                    .run(context -> assertThat(context).getFailure().hasStackTraceContaining("highlander." + name));
        }
    }

    @Test
    void the_properties_do_not_print_the_url() {
        HighlanderProperties properties = new Binder(
                        new MapConfigurationPropertySource(Map.of("highlander.url", "redis://app:hunter2@cache")))
                .bindOrCreate("highlander", HighlanderProperties.class);

        assertThat(properties.url()).contains("hunter2");
        assertThat(properties.toString()).doesNotContain("hunter2");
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
