package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/**
 * A loop in a {@code @Transactional} class once wrote for weeks what nobody saw, since its one transaction ended when it did;
 * and nothing in the log said why.
 */
class LongTransactionTest {
    private static void start(Class<?> bean) {
        Fakes.granted()
                .withBean("relay", bean)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void a_singleton_in_one_transaction_is_warned_of() {
        try (Log log = Log.of("dev.highlander.spring")) {
            start(OfClass.class);

            assertThat(log.all())
                    .singleElement()
                    .asString()
                    .startsWith(
                            "The method loop of the bean \"relay\" is @Transactional, so it runs in one transaction")
                    .contains("the database can't clear away");
        }
    }

    @Test
    void one_outside_of_its_class_transactions_is_not() {
        try (Log log = Log.of("dev.highlander.spring")) {
            start(Outside.class);

            assertThat(log.all()).isEmpty();
        }
    }

    @Transactional
    static class OfClass {
        @ClusterSingleton("relay")
        void loop() {}
    }

    @Transactional
    static class Outside {
        @ClusterSingleton("relay")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void loop() {}
    }
}
