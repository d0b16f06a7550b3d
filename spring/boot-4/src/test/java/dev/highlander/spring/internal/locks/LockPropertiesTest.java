package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spi.LockServiceProvider;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.spring.HighlanderProperties;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

/** The short forms, translated into the settings of a provider. */
class LockPropertiesTest {
    @Test
    void lock_files_and_the_cluster_win_over_a_postgres_url() {
        assertThat(of(null, "locks=local", "postgres.url=postgres://x/y").url()).contains("file:");
        assertThat(of(null, "locks=cluster", "postgres.url=postgres://x/y").url())
                .contains("cluster:");
    }

    /** The command line has the variable HIGHLANDER_LOCKS with the colon. */
    @Test
    void kubernetes_may_have_the_colon_of_its_url() {
        assertThat(of(null, "locks=kubernetes").url()).contains("kubernetes:");
        assertThat(of(null, "locks=kubernetes:").url()).contains("kubernetes:");
    }

    @Test
    void an_application_with_its_own_client_of_mongodb_is_sent_to_the_url() {
        assertThat(of(null, "locks=mongodb").namesFor("mongodb")).contains("highlander.url");
    }

    @Test
    void databases_are_chosen_elsewhere() {
        assertThat(of(null).url()).isEmpty();
        assertThat(of(null, "locks=jdbc").url()).isEmpty();
        assertThat(of(null, "locks=postgres").url()).isEmpty();
    }

    @Test
    void a_test_with_a_url_gets_no_temporary_locks() {
        assertThat(of("").chooseService()).isTrue();
        assertThat(of(null).chooseService()).isFalse();
    }

    @Test
    void every_property_of_the_cluster_becomes_a_setting() {
        LockProperties properties = of(
                null,
                "locks=cluster",
                "cluster.name=a:1/b",
                "cluster.peers=a:1,b:2",
                "cluster.bind=c:3",
                "cluster.secret= s&% ",
                "cluster.insecure=true",
                "cluster.quorum=2",
                "cluster.detection=patient");

        assertThat(properties.settings(named("cluster")).values())
                .isEqualTo(Map.of(
                        "name", "a:1/b",
                        "peers", "a:1,b:2",
                        "bind", "c:3",
                        "secret", " s&% ",
                        "insecure", "true",
                        "quorum", "2",
                        "detection", "patient"));
    }

    @Test
    void a_cluster_has_the_name_of_the_application_unless_its_url_names_one() {
        for (String nameless : new String[] {"cluster:", "cluster://", "cluster://?peers=a:1", "cluster:?peers=a:1"}) {
            assertThat(of(nameless).settings(named("cluster")).values()).isEqualTo(Map.of("name", "orders"));
        }
        for (String named : new String[] {"cluster://x", "cluster:x?detection=quick", "cluster:?name=x"}) {
            assertThat(of(named).settings(named("cluster")).values()).isEmpty();
        }
    }

    @Test
    void the_log_in_for_postgres_reaches_tables_only_in_postgres() {
        String[] logIn = {"postgres.username=anna", "postgres.password=secret"};

        assertThat(of("tables:jdbc:postgresql://db/books", logIn)
                        .settings(named("jdbc"))
                        .values())
                .isEqualTo(Map.of("user", "anna", "password", "secret", "application", "orders"));
        assertThat(of("jdbc:mysql://db/books", logIn).settings(named("jdbc")).values())
                .containsOnlyKeys("application");
    }

    @Test
    void a_store_gets_the_name_of_the_application_unless_its_url_has_one() {
        assertThat(of("kubernetes:").settings(named("kubernetes")).values()).containsEntry("application", "orders");
        assertThat(of("redis://cache?application=shop").settings(named("redis")).values())
                .isEmpty();
    }

    /**
     * The URL of a database takes no settings, so each needs a property. {@code highlander.listen} is the same for all lock services.
     */
    @Test
    void each_setting_of_a_database_has_a_property() {
        assertThat(withoutProperty("postgres", "postgres://db/books")).containsExactly("listen");
        assertThat(withoutProperty("jdbc", "tables:jdbc:postgresql://db/books")).containsExactly("listen");
    }

    private static Set<String> withoutProperty(String provider, String url) {
        Set<String> listed = LockServices.of(Context.PLAIN).provider(url).settings();
        Set<String> missing = new TreeSet<>();
        for (String name : listed) {
            Map<String, String> values = of(
                            url,
                            "postgres.username=anna",
                            "postgres.password=secret",
                            "stop-on-outage=true",
                            provider + "." + name + "=true")
                    .settings(named(provider))
                    .values();
            assertThat(listed).containsAll(values.keySet());
            if (!values.containsKey(name)) {
                missing.add(name);
            }
        }
        return missing;
    }

    @Test
    void lock_files_ignore_the_lease() {
        assertThat(of(null, "locks=local", "lease=1ms").settings(named("file")).lease())
                .isEmpty();
    }

    @Test
    void a_provider_gets_the_common_settings_that_it_offers() {
        assertThat(of("mongodb://db/shop", "stop-on-outage=true")
                        .settings(named("mongodb"))
                        .values())
                .isEqualTo(Map.of("application", "orders", "stop-on-outage", "true"));
        assertThat(of("file:", "stop-on-outage=true").settings(named("file")).values())
                .isEmpty();
    }

    private static LockServiceProvider named(String name) {
        return LockServices.of(Context.PLAIN).named(name).orElseThrow();
    }

    private static LockProperties of(@Nullable String url, String... properties) {
        MockEnvironment environment = new MockEnvironment().withProperty("spring.application.name", "orders");
        if (url != null) {
            environment.setProperty("highlander.url", url);
        }
        for (String property : properties) {
            String[] parts = property.split("=", 2);
            environment.setProperty("highlander." + parts[0], parts[1]);
        }
        return new LockProperties(
                Binder.get(environment).bindOrCreate("highlander", HighlanderProperties.class), environment);
    }
}
