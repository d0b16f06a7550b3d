package dev.highlander.spring.internal.locks;

import dev.highlander.internal.singleton.Debugger;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.Optional;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Advises a test or a developer on how to make singletons run without a wait. */
public final class WaitAdvice {
    /** The starter's bean of the locks. It is absent if the application or the test defines its own. */
    public static final String LOCKS = "highlanderLocks";

    private static final String FOR_DEVELOPER =
            "Singletons may wait after a start, and for minutes after a hard stop during a run."
                    + " If only you use this database, set highlander.locks=local in a development profile, and nothing waits."
                    + " Do not deploy that setting, because each machine would then run every job.";

    private WaitAdvice() {}

    /** Returns the advice. Empty in a deployment, and if the application has its own locks or lock files. */
    public static Optional<String> of(ConfigurableListableBeanFactory beans, Locks locks) {
        if (!beans.containsBeanDefinition(LOCKS) || locks instanceof LocalLocks) {
            return Optional.empty();
        }
        if (beans.containsSingleton(TestContextMark.BEAN)) {
            return Optional.of(forTest(locks));
        }
        boolean isInDevelopment =
                beans.containsBeanDefinition(LocksFactory.DEVTOOLS) || Debugger.OF_THIS_JVM == Debugger.LAUNCHED;
        return isInDevelopment ? Optional.of(FOR_DEVELOPER) : Optional.empty();
    }

    private static String forTest(Locks locks) {
        String first = locks.guarantee()
                .lease()
                .map(lease -> " The first start of each singleton waits "
                        + DurationText.of(Duration.ofNanos(lease.settle())) + ".")
                .orElse("");
        return "The singletons of this test share their keys with all applications on the same lock service,"
                + " also with contexts that Spring keeps from earlier tests." + first
                + " To run all of them in this test at once, add @AutoConfigureFakeLocks from"
                + " dev.highlander:highlander-spring-boot-test.";
    }
}
