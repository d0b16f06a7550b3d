package dev.highlander.spring.internal.locks;

import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.Optional;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Tells a test what helps if its singletons do not run in time. */
public final class TestAdvice {
    /** Made by this starter, unless the application or the test has locks of its own. */
    private static final String LOCKS = "highlanderLocks";

    private TestAdvice() {}

    /** Empty if this is no test, or if its keys are its own. */
    public static Optional<String> of(ConfigurableListableBeanFactory beans, Locks locks) {
        if (!beans.containsSingleton(TestContextMark.BEAN)
                || !beans.containsBeanDefinition(LOCKS)
                || locks instanceof LocalLocks) {
            return Optional.empty();
        }
        String first = locks.guarantee()
                .lease()
                .map(lease ->
                        " The first start of each waits " + DurationText.of(Duration.ofNanos(lease.settle())) + ".")
                .orElse("");
        return Optional.of(
                "The singletons of this test share their keys with all applications on the same lock service,"
                        + " also with contexts that Spring keeps from earlier tests." + first
                        + " To run all of them in this test at once, add @AutoConfigureFakeLocks from"
                        + " dev.highlander:highlander-spring-boot-test.");
    }
}
