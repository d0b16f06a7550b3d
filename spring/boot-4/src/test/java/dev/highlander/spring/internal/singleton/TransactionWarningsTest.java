package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Term;
import dev.highlander.TermTask;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.spring.Refusals;
import dev.highlander.supervisor.Restart;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** A loop must not run in one endless transaction, and gets a warning if its calls within its bean get no transaction. */
class TransactionWarningsTest {
    @TestFactory
    Stream<DynamicTest> a_transaction_that_a_call_within_the_bean_leaves_out_is_warned_of() {
        return Stream.of(Direct.class, Indirect.class, InLambda.class, Inherited.class, OfClass.class, AsTask.class)
                .map(each -> DynamicTest.dynamicTest(
                        each.getSimpleName(),
                        () -> assertThat(warning(each))
                                .get()
                                .asString()
                                .contains("calls step()", "has no effect", "TransactionTemplate")));
    }

    @TestFactory
    Stream<DynamicTest> nothing_is_said_where_no_transaction_is_left_out() {
        return Stream.of(Uncalled.class, ThroughProxy.class, OfOtherBean.class)
                .map(each -> DynamicTest.dynamicTest(
                        each.getSimpleName(), () -> assertThat(warning(each)).isEmpty()));
    }

    @Test
    void an_endless_loop_in_one_transaction_is_refused() {
        for (Class<?> loop : List.of(InOneTransaction.class, NeverReturns.class)) {
            Refusals.assertRefused(
                    Fakes.granted().withBean("relay", loop), "The method loop of the bean \"relay\"", "NOT_SUPPORTED");
        }
    }

    @Test
    void one_that_opts_out_or_runs_once_is_fine() {
        assertThat(warning(Outside.class)).isEmpty();
        assertThat(warning(Once.class)).isEmpty();
    }

    private static Optional<String> warning(Class<?> bean) {
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.granted()
                    .withBean("relay", bean)
                    .run(context -> assertThat(context).hasNotFailed());
            return log.all().stream().findFirst();
        }
    }

    static class Direct {
        @ClusterSingleton("relay")
        void loop() {
            step();
        }

        @Transactional
        public void step() {}
    }

    static class Indirect {
        @ClusterSingleton("relay")
        void loop(Term term) {
            between();
        }

        private void between() {
            step();
        }

        @Transactional
        void step() {}
    }

    static class InLambda {
        @ClusterSingleton("relay")
        void loop() {
            Runnable steps = () -> Stream.of(1, 2).forEach(each -> step());
            steps.run();
        }

        @Transactional
        void step() {}
    }

    static class Inherited extends Direct {
        @Override
        public void step() {
            super.step();
        }
    }

    @Transactional
    static class OfClass {
        @ClusterSingleton("relay")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void loop() {
            helper();
            step();
        }

        private void helper() {}

        void step() {}
    }

    @ClusterSingleton("relay")
    static class AsTask implements TermTask {
        @Override
        public void run(Term term) {
            step();
        }

        @Transactional
        void step() {}
    }

    static class Uncalled {
        @ClusterSingleton("relay")
        void loop() {}

        @Transactional
        public void step() {}
    }

    static class ThroughProxy {
        private @Nullable ThroughProxy self;

        void setSelf(ThroughProxy proxy) {
            self = proxy;
        }

        @ClusterSingleton("relay")
        void loop() {
            if (self != null) {
                self.step();
            }
        }

        @Transactional
        public void step() {}
    }

    static class OfOtherBean {
        private final Direct other = new Direct();

        @ClusterSingleton("relay")
        void loop() {
            other.step();
        }
    }

    @Transactional
    static class InOneTransaction {
        @ClusterSingleton("relay")
        void loop() {}
    }

    static class NeverReturns {
        @Transactional
        @ClusterSingleton(value = "relay", restart = Restart.ON_FAILURE)
        void loop() throws InterruptedException {
            while (true) {
                new CountDownLatch(1).await();
            }
        }
    }

    @Transactional
    static class Once {
        @ClusterSingleton(value = "relay", restart = Restart.ON_FAILURE)
        void warmUp() {}
    }

    @Transactional
    static class Outside {
        @ClusterSingleton("relay")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void loop() {}
    }
}
