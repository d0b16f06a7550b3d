package dev.highlander.spring.boot3;

import dev.highlander.spring.HighlanderHttpAutoConfiguration;
import dev.highlander.spring.internal.http.ConditionalOnAddress;
import dev.highlander.spring.internal.http.SingletonRequestsInstaller;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.web.client.RestTemplateCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestTemplate;

/** Lets the templates from the {@code RestTemplateBuilder} of Spring Boot 3 call singletons by name. */
@AutoConfiguration(after = HighlanderHttpAutoConfiguration.class)
@ConditionalOnClass({RestTemplateCustomizer.class, RestTemplate.class})
@ConditionalOnBean(SingletonRequestsInstaller.class)
public class Boot3HttpAutoConfiguration {
    /** Called by Spring. */
    public Boot3HttpAutoConfiguration() {}

    @Bean
    @ConditionalOnAddress
    RestTemplateCustomizer highlanderRestTemplateCustomizer(SingletonRequestsInstaller installer) {
        return installer::addTo;
    }
}
