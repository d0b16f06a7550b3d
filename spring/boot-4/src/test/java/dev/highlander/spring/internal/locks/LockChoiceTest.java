package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.spring.ApplicationDatabase;
import dev.highlander.spring.HighlanderProperties;
import dev.highlander.spring.HighlanderProperties.LockService;
import dev.highlander.spring.HighlanderProperties.Postgres;
import dev.highlander.spring.internal.locks.LockChoice.Facts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Which locks an application gets, by what is configured and what there is. */
class LockChoiceTest {
    private static final ApplicationDatabase POSTGRES =
            new ApplicationDatabase("jdbc:postgresql://db/app", "app", "secret");
    private static final ApplicationDatabase H2 = new ApplicationDatabase("jdbc:h2:mem:app", "sa", "");

    @Test
    void tables_are_in_a_data_source_whatever_postgres_there_is() {
        assertThat(choose(LockService.JDBC, "postgres://x/y", null, facts(List.of(POSTGRES), List.of("a"), "a")))
                .isEqualTo(new LockChoice.FromDataSource("a"));
        assertThatThrownBy(() -> choose(LockService.JDBC, null, null, facts(List.of(POSTGRES), List.of(), null)))
                .hasMessageContaining("highlander.locks=jdbc");
    }

    @Test
    void a_url_for_the_locks_goes_before_all_databases_of_the_application() {
        assertThat(choose(null, "postgres://x/y", "b", facts(List.of(POSTGRES), List.of("a", "b"), "a")))
                .isEqualTo(new LockChoice.Postgres(
                        "highlander.postgres.url", true, new ApplicationDatabase("postgres://x/y", null, null)));
    }

    @Test
    void the_data_source_that_is_named_goes_before_the_primary_one() {
        assertThat(choose(null, null, "b", facts(List.of(POSTGRES), List.of("a", "b"), "a")))
                .isEqualTo(new LockChoice.FromDataSource("b"));
    }

    @Test
    void a_name_that_no_data_source_has_is_refused_with_those_there_are() {
        assertThatThrownBy(() -> choose(null, null, "c", facts(List.of(), List.of("a", "b"), "a")))
                .hasMessageContaining("\"c\"")
                .hasMessageContaining("a, b");
        assertThatThrownBy(() -> choose(null, null, "c", facts(List.of(), List.of(), null)))
                .hasMessageContaining("highlander.postgres.url");
    }

    @Test
    void a_data_source_goes_before_what_boot_knows_since_its_password_may_change() {
        assertThat(choose(null, null, null, facts(List.of(POSTGRES), List.of("dataSource"), "dataSource")))
                .isEqualTo(new LockChoice.FromDataSource("dataSource"));
    }

    @Test
    void what_boot_connects_to_needs_no_data_source() {
        assertThat(choose(LockService.POSTGRES, "", " ", facts(List.of(POSTGRES), List.of(), null)))
                .isEqualTo(new LockChoice.Postgres("the application", false, POSTGRES));
    }

    @Test
    void a_database_that_is_no_postgres_is_refused_by_its_kind_and_without_its_url() {
        assertThatThrownBy(() -> choose(null, null, null, facts(List.of(H2), List.of(), null)))
                .hasMessageContaining("(h2)")
                .hasMessageContaining("highlander.locks=local")
                .hasMessageNotContaining("jdbc:");
    }

    @Test
    void several_databases_are_refused_unless_one_is_primary() {
        assertThat(choose(null, null, null, facts(List.of(), List.of("a", "b"), "b")))
                .isEqualTo(new LockChoice.FromDataSource("b"));
        assertThatThrownBy(() -> choose(null, null, null, facts(List.of(), List.of("a", "b"), null)))
                .hasMessageContaining("(a, b)")
                .hasMessageContaining("highlander.postgres.data-source");
        assertThatThrownBy(() -> choose(null, null, null, facts(List.of(POSTGRES, H2), List.of(), null)))
                .hasMessageContaining("there are 2")
                .hasMessageNotContaining("secret");
    }

    @Test
    void no_database_is_refused_with_what_to_set() {
        assertThatThrownBy(() -> choose(null, null, null, facts(List.of(), List.of(), null)))
                .hasMessageContaining("has no SQL database")
                .hasMessageContainingAll("spring.datasource.url", "highlander.locks=mongodb", "highlander.locks=redis");
    }

    @Test
    void no_text_of_a_database_has_its_url_or_its_password() {
        assertThat(POSTGRES).hasToString("postgresql");
        assertThat(new ApplicationDatabase("postgres://u:secret@h/d", "u", "secret"))
                .asString()
                .doesNotContain("secret");
        assertThat(new Postgres(
                        "postgres://u:secret@h/d",
                        "u",
                        "secret",
                        Map.of("password", "secret"),
                        "a",
                        false,
                        null,
                        null,
                        false,
                        false))
                .asString()
                .doesNotContain("secret");
        assertThat(cluster("secret")).asString().doesNotContain("secret");
    }

    private static HighlanderProperties.Cluster cluster(@Nullable String secret) {
        return new HighlanderProperties.Cluster(
                null, List.of(), null, secret, false, null, HighlanderProperties.Cluster.Detection.NORMAL);
    }

    private static Facts facts(List<ApplicationDatabase> databases, List<String> sources, @Nullable String primary) {
        return new Facts(sources, Optional.ofNullable(primary), databases, false);
    }

    private static LockChoice choose(
            @Nullable LockService locks, @Nullable String url, @Nullable String source, Facts facts) {
        Map<String, String> given = new HashMap<>();
        Optional.ofNullable(locks).ifPresent(kind -> given.put("highlander.locks", kind.name()));
        Optional.ofNullable(url).ifPresent(text -> given.put("highlander.postgres.url", text));
        Optional.ofNullable(source).ifPresent(text -> given.put("highlander.postgres.data-source", text));
        HighlanderProperties properties = new Binder(new MapConfigurationPropertySource(given))
                .bindOrCreate("highlander", HighlanderProperties.class);
        return LockChoice.of(properties, facts);
    }
}
