package dev.highlander.spring.internal.locks;

import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.Optional;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Advises a test on how to make its singletons run without a wait. */
public final class TestAdvice {
    /** The starter's bean of the locks. It is absent if the application or the test defines its own. */
    private static final String LOCKS = "highlanderLocks";

    private TestAdvice() {}

    /** Returns the advice. Empty outside tests, and if the test has its own locks or lock files. */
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
