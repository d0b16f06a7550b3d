package dev.highlander.spring.boot4;

import dev.highlander.spring.HighlanderHttpAutoConfiguration;
import dev.highlander.spring.internal.http.SingletonRequestsInstaller;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.restclient.RestTemplateCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestTemplate;

/** Lets the templates from the {@code RestTemplateBuilder} of Spring Boot 4 call singletons by name. */
@AutoConfiguration(after = HighlanderHttpAutoConfiguration.class)
@ConditionalOnClass({RestTemplateCustomizer.class, RestTemplate.class})
@ConditionalOnBean(SingletonRequestsInstaller.class)
public class Boot4HttpAutoConfiguration {
    /** Called by Spring. */
    public Boot4HttpAutoConfiguration() {}

    @Bean
    RestTemplateCustomizer highlanderRestTemplateCustomizer(SingletonRequestsInstaller installer) {
        return installer::addTo;
    }
}
