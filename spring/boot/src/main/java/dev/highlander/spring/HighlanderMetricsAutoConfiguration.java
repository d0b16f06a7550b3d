package dev.highlander.spring;

import dev.highlander.lock.Locks;
import dev.highlander.micrometer.HighlanderMetrics;
import dev.highlander.spring.internal.locks.SwitchedOffLocks;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Publishes metrics of the application's singletons, if it has a meter registry. */
@AutoConfiguration(
        after = HighlanderAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnClass({MeterRegistry.class, HighlanderMetrics.class})
@ConditionalOnBean({MeterRegistry.class, HighlanderAutoConfiguration.class})
public class HighlanderMetricsAutoConfiguration {
    /** Called by Spring. */
    public HighlanderMetricsAutoConfiguration() {}

    /** A build ahead of time has this bean even if Highlander is switched off. Its metrics would then raise the alert for a node that is not ready. */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    HighlanderMetrics highlanderMetrics(MeterRegistry registry, Locks locks) {
        return HighlanderMetrics.of(locks instanceof SwitchedOffLocks ? new CompositeMeterRegistry() : registry, locks);
    }
}
