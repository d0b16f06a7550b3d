package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Log;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.scheduling.annotation.Scheduled;

/** A singleton in an object that the application had made with {@code createBean} once ran nowhere, without a word. */
class JobThatIsNoBeanTest extends ScheduledFixture {
    @Test
    void an_object_from_create_bean_fails_the_start() {
        application(Creates.class)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("Export", "is not a bean"));
    }

    @Test
    void a_loop_from_initialize_bean_fails_the_start() {
        application(Initializes.class)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("Relay", "is not a bean"));
    }

    @Test
    void a_further_copy_of_a_bean_is_accepted() {
        application(Creates.class, Export.class)
                .run(context -> assertThat(singleton(context).key()).isEqualTo(JOBS));
    }

    @Test
    void an_object_that_is_made_after_the_start_is_logged() {
        try (Log log = Log.of("dev.highlander.spring")) {
            application().run(context -> {
                context.getAutowireCapableBeanFactory().initializeBean(new Export(), "export");

                assertThat(log.all()).anyMatch(line -> line.contains("Export") && line.contains("is not a bean"));
            });
        }
    }

    static class Export {
        @Scheduled(cron = "@daily")
        @ClusterSingleton("jobs")
        void export() {}
    }

    static class Relay {
        @ClusterSingleton("relay")
        void loop() {}
    }

    static class Creates {
        Creates(AutowireCapableBeanFactory beans) {
            beans.createBean(Export.class);
        }
    }

    static class Initializes {
        Initializes(AutowireCapableBeanFactory beans) {
            beans.initializeBean(new Relay(), "relay");
        }
    }
}
