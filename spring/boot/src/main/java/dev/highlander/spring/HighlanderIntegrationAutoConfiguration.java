package dev.highlander.spring;

import dev.highlander.Highlander;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.integration.leader.event.OnGrantedEvent;

/** Defines {@link LeaderRoles}, if the application has Spring Integration. */
@AutoConfiguration(after = HighlanderAutoConfiguration.class)
@ConditionalOnClass(OnGrantedEvent.class)
@ConditionalOnBean(HighlanderAutoConfiguration.class)
public class HighlanderIntegrationAutoConfiguration {
    /** Called by Spring. */
    public HighlanderIntegrationAutoConfiguration() {}

    @Bean
    LeaderRoles highlanderLeaderRoles(
            Highlander highlander, AbstractApplicationContext context, HighlanderProperties properties) {
        return new LeaderRoles(highlander, context, properties.standAside());
    }
}
