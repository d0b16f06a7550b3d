package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.ClusterBuilder;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.internal.provider.JdbcProvider;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.LockSettings;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.postgres.internal.provider.PostgresProvider;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.spi.ServiceUrl;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A provider's {@code settings()} are the one list of its settings. These tests compare the builders and the options with that list,
 * and Spring Boot's {@code LockPropertiesTest} compares the properties. Only Postgres and tables need options and properties: all
 * other lock services take each listed setting as a parameter of their URL.
 */
class ListedSettingsTest {
    /** {@link LockSettings} has methods of its own for these. */
    private static final List<String> COMMON = List.of("url", "namespace", "node", "lease");

    /** These methods of builders take objects, or serve frameworks. */
    private static final List<String> ONLY_IN_JAVA = List.of(
            "time",
            "data-source",
            "connections",
            "properties",
            "guarded-by",
            "job-records-hint",
            "discovery",
            "resolver",
            "on");

    @TempDir
    Path folder;

    @Test
    void builders_have_the_listed_settings_and_no_others() {
        assertThat(settingsOf(PostgresLocks.Builder.class)).isEqualTo(listedExcept("postgres", "ledger-schema"));
        assertThat(settingsOf(JdbcLocks.Builder.class)).isEqualTo(listedExcept("jdbc"));
        assertThat(settingsOf(ClusterBuilder.class)).isEqualTo(listedExcept("cluster", "name", "secret-file"));
        assertThat(settingsOf(LocalLocks.Builder.class)).isEqualTo(listedExcept("file"));
    }

    @Test
    void a_setting_of_a_database_does_what_the_method_of_its_name_does() throws Exception {
        assertApplied(listedExcept("postgres", "listen", "ledger-schema"), PostgresProvider::builder);
        assertApplied(listedExcept("jdbc", "listen"), JdbcProvider::builder);
    }

    /** The log-in is part of the URL, {@code --listen} is the same for all lock services, and a command has no application. */
    @Test
    void each_setting_of_a_database_has_an_option() throws IOException {
        assertGiven(
                "--postgres=postgres://a/x --ledger=s --job-records --quiet-heartbeats --synchronous-heartbeats --stop-on-outage",
                listedExcept("postgres", "user", "password", "listen", "application"));
        assertGiven(
                "--jdbc=jdbc:mysql://a/x --jdbc-schema=s --not-replicated --portable --stop-on-outage",
                listedExcept("jdbc", "user", "password", "application", "listen"));
    }

    /** The driver would ignore it. Names that a driver may have too, such as that of a schema, get no warning. */
    @Test
    void a_setting_in_the_url_of_a_database_gets_a_warning() {
        Set<String> names = listedExcept("postgres", "user", "password", "application", "ledger-schema");
        names.addAll(listedExcept("jdbc", "user", "password", "application", "schema"));
        Set<String> warned = new TreeSet<>();
        for (String name : names) {
            ServiceUrl.ofValues(LockSettings.of("jdbc:postgresql://a/x?" + name + "=true"), new Context() {
                @Override
                public void warn(String message) {
                    warned.add(name);
                }
            });
        }
        assertThat(warned).isEqualTo(names);
    }

    private void assertGiven(String options, Set<String> settings) throws IOException {
        assertThat(ChosenLockServiceTest.place(options, folder))
                .extracting("service.settings.values", InstanceOfAssertFactories.MAP)
                .containsOnlyKeys(settings);
    }

    private static void assertApplied(Set<String> names, Function<ServiceUrl, Object> builder) throws Exception {
        LockSettings none = LockSettings.of("");
        for (String name : names) {
            Object byHand = builder.apply(ServiceUrl.ofValues(none, Context.PLAIN));
            Method method = Stream.of(byHand.getClass().getMethods())
                    .filter(each -> settingOf(each).equals(name))
                    .min(Comparator.comparingInt(Method::getParameterCount))
                    .orElseThrow();
            method.invoke(
                    byHand,
                    Collections.nCopies(method.getParameterCount(), "true").toArray());

            assertThat(builder.apply(ServiceUrl.ofValues(none.set(name, "true"), Context.PLAIN)))
                    .as(name)
                    .usingRecursiveComparison()
                    .isEqualTo(byHand);
        }
    }

    private static Set<String> settingsOf(Class<?> builder) {
        Set<String> names = new TreeSet<>();
        Stream.of(builder.getMethods())
                .filter(method -> method.getReturnType() == builder)
                .forEach(method -> names.add(settingOf(method)));
        names.removeAll(COMMON);
        names.removeAll(ONLY_IN_JAVA);
        return names;
    }

    private static String settingOf(Method method) {
        return method.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
    }

    private static Set<String> listedExcept(String provider, String... exceptions) {
        Set<String> names = new TreeSet<>(
                LockServices.of(Context.PLAIN).named(provider).orElseThrow().settings());
        names.removeAll(List.of(exceptions));
        return names;
    }
}
