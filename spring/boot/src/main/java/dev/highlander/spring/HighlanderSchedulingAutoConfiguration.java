package dev.highlander.spring;

import dev.highlander.spring.internal.scheduled.ScheduledProcessorInstaller;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Keeps Spring from running the {@code @Scheduled} methods of singletons by itself, also where nothing of Highlander runs. */
@AutoConfiguration
public class HighlanderSchedulingAutoConfiguration {
    /** Called by Spring. */
    public HighlanderSchedulingAutoConfiguration() {}

    /** Static, since it has to be there before all other beans. */
    @Bean(ScheduledProcessorInstaller.BEAN)
    static ScheduledProcessorInstaller highlanderScheduledProcessorInstaller() {
        return new ScheduledProcessorInstaller();
    }
}
