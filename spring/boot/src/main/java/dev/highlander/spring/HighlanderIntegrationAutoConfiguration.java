package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.spring.internal.messaging.pollers.PollingRoles;
import java.time.Duration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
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

    @Bean(PollingRoles.BEAN_NAME)
    PollingRoles highlanderPollingRoles(AbstractApplicationContext context) {
        return new PollingRoles(context.getBeanFactory());
    }

    /** The default of {@code highlander.stand-aside} is meant for a crash loop. After a yield, it would leave a lone instance idle. */
    @Bean
    LeaderRoles highlanderLeaderRoles(
            Highlander highlander,
            AbstractApplicationContext context,
            HighlanderProperties properties,
            Locks locks,
            PollingRoles pollers) {
        Duration afterYield = Binder.get(context.getEnvironment())
                        .bind("highlander.stand-aside", String.class)
                        .isBound()
                ? properties.standAside()
                : locks.guarantee().lease().orElse(Lease.DEFAULT).length().dividedBy(2);
        return new LeaderRoles(highlander, context, afterYield, pollers);
    }
}
