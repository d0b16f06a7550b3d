package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import dev.highlander.spring.internal.SetupException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

/** A test that an application had before it got the starter: a {@code @SpringBootTest} on H2 that says nothing of Highlander. */
@Tag("thorough")
class PlainTestContextTest {
    @Test
    void a_test_on_h2_starts_and_all_singletons_run_in_it() throws Exception {
        TestContext test = new TestContextManager(OnH2.class).getTestContext();
        Path locks;
        try (Log log = Log.of("dev.highlander.spring")) {
            ApplicationContext application = test.getApplicationContext();

            assertThat(application.getBean(Ran.class).next()).isEqualTo("relay began");
            assertThat(log.awaits("This is a test"))
                    .contains("@AutoConfigureFakeLocks")
                    .doesNotContainIgnoringCase("Postgres");
            assertThat(application.getBean(Locks.class)).isInstanceOf(LocalLocks.class);
            locks = ((LocalLocks) application.getBean(Locks.class)).directory();
            assertThat(locks).isDirectory();
        } finally {
            test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
        assertThat(locks).doesNotExist();
    }

    /** As on the Postgres of a container, where the context of an earlier test may hold the key. */
    @Test
    void a_test_whose_keys_are_shared_says_what_helps() {
        TestContext test = new TestContextManager(OnSharedLocks.class).getTestContext();
        try (Log log = Log.of("dev.highlander.spring")) {
            assertThat(test.getApplicationContext()).isNotNull();

            assertThat(log.all())
                    .filteredOn(line -> line.contains("@AutoConfigureFakeLocks"))
                    .singleElement()
                    .asString()
                    .contains("earlier tests", "waits 12.5 s");
        } finally {
            test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
    }

    @Test
    void a_test_on_h2_also_starts_where_one_of_several_data_sources_is_named() {
        TestContext test = new TestContextManager(OnANamedDataSource.class).getTestContext();
        try {
            assertThat(test.getApplicationContext().getBean(Locks.class)).isInstanceOf(LocalLocks.class);
        } finally {
            test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
    }

    @Test
    void a_test_that_was_told_where_to_lock_is_still_refused_when_it_can_not() {
        TestContext test = new TestContextManager(OnAnUnknownDataSource.class).getTestContext();

        assertThat(catchThrowable(test::getApplicationContext))
                .rootCause()
                .isInstanceOf(SetupException.class)
                .hasMessageContaining("names \"books\"");
    }

    @SpringBootTest(classes = Application.class)
    static class OnH2 {}

    @SpringBootTest(classes = Application.class, properties = "highlander.locks=jdbc")
    static class OnSharedLocks {}

    @SpringBootTest(classes = Application.class, properties = "highlander.postgres.data-source=dataSource")
    static class OnANamedDataSource {}

    @SpringBootTest(classes = Application.class, properties = "highlander.postgres.data-source=books")
    static class OnAnUnknownDataSource {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(excludeName = {Fakes.MONGO_OF_BOOT_3, Fakes.MONGO_OF_BOOT_4})
    static class Application {
        @Bean
        Ran ran() {
            return new Ran();
        }

        @Bean
        Relay relay(Ran ran) {
            return new Relay(ran);
        }
    }

    record Relay(Ran ran) {
        @ClusterSingleton("relay")
        void loop() throws InterruptedException {
            ran.untilInterrupted("relay");
        }
    }
}
