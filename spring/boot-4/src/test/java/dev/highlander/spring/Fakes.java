package dev.highlander.spring;

import dev.highlander.lock.Lease;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Applications on fake locks that go by the real clock. */
public final class Fakes {
    private Fakes() {}

    /** Whose keys are granted at once. */
    public static ApplicationContextRunner granted() {
        return on(FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic());
    }

    public static ApplicationContextRunner on(FakeLocks locks) {
        return plain().withBean(FakeLocks.class, () -> locks);
    }

    /** With whatever locks it is configured for. */
    public static ApplicationContextRunner plain() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        HighlanderAutoConfiguration.class, HighlanderSchedulingAutoConfiguration.class));
    }
}
