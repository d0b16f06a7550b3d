package dev.highlander.spring;

import dev.highlander.spring.internal.scheduled.ScheduledProcessorInstaller;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Keeps Spring from scheduling the {@code @Scheduled} methods of singletons, even if Highlander is switched off. */
@AutoConfiguration
public class HighlanderSchedulingAutoConfiguration {
    /** Called by Spring. */
    public HighlanderSchedulingAutoConfiguration() {}

    /** Static, because a post-processor must exist before all other beans. */
    @Bean(ScheduledProcessorInstaller.BEAN)
    static ScheduledProcessorInstaller highlanderScheduledProcessorInstaller() {
        return new ScheduledProcessorInstaller();
    }
}
