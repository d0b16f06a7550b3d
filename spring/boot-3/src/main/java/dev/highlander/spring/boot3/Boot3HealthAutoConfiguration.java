package dev.highlander.spring.boot3;

import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.spring.LocksHealth;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Defines Highlander's health indicator for Spring Boot 3. */
@AutoConfiguration(after = HighlanderAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnBean(LocksHealth.class)
public class Boot3HealthAutoConfiguration {
    /** Called by Spring. */
    public Boot3HealthAutoConfiguration() {}

    @Bean
    @ConditionalOnEnabledHealthIndicator("highlander")
    HealthIndicator highlanderHealthIndicator(LocksHealth locks) {
        return () -> {
            LocksHealth.Report report = locks.report();
            Health.Builder health = report.up() ? Health.up() : Health.down();
            return health.withDetails(report.details()).build();
        };
    }
}
