package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Locks;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.internal.SetupException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Highlander's tables come after the application's own tables, because Flyway refuses a new database that has tables. */
@Tag("thorough")
class LedgerTest {
    private final PostgresServer server = PostgresServer.shared(18);
    private final List<String> made = new ArrayList<>();

    private ApplicationContextRunner application() {
        return Fakes.plain()
                .withPropertyValues("highlander.postgres.ledger=true")
                .withBean(DataSource.class, () -> new DriverManagerDataSource(server.url(server.newDatabase())))
                .withBean(BeanPostProcessor.class, () -> new BeanPostProcessor() {
                    @Override
                    public Object postProcessAfterInitialization(Object bean, String name) {
                        made.add(name);
                        return bean;
                    }
                });
    }

    @Test
    void the_application_creates_its_tables_first() {
        assertOrder(true);
        assertOrder(false);
    }

    private void assertOrder(boolean ledger) {
        made.clear();
        application()
                .withPropertyValues("highlander.postgres.ledger=" + ledger)
                .withUserConfiguration(OtherDatabaseTest.Scripts.class)
                .run(context -> assertThat(made).containsSubsequence("scripts", "highlanderLocks"));
    }

    @Test
    void an_initialization_that_uses_highlander_still_starts() {
        for (Class<?> order : List.of(AskedForFirst.class, AskedForLast.class)) {
            application()
                    .withUserConfiguration(order)
                    .run(context -> assertThat(context)
                            .hasSingleBean(Locks.class)
                            .getBean("scripts")
                            .isNotNull());
        }
    }

    /** {@code highlander.postgres.ledger-schema} alone keeps no ledger, although its user expects one. */
    @Test
    void a_schema_without_a_ledger_is_refused() {
        Fakes.plain()
                .withPropertyValues(
                        "highlander.postgres.url=postgres://localhost:1/none", "highlander.postgres.ledger-schema=ops")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContaining("highlander.postgres.ledger=true"));
    }

    @Configuration(proxyBeanMethods = false)
    @Import(DatabaseInitializationDependencyConfigurer.class)
    static class AskedForFirst {
        @Bean
        DataSourceScriptDatabaseInitializer scripts(DataSource database, Highlander unused) {
            return new DataSourceScriptDatabaseInitializer(database, new DatabaseInitializationSettings());
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class AskedForLast extends AskedForFirst {
        @Bean
        @Lazy
        @Override
        DataSourceScriptDatabaseInitializer scripts(DataSource database, Highlander unused) {
            return super.scripts(database, unused);
        }
    }
}
