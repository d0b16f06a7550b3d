package dev.highlander.spring.boot4;

import dev.highlander.spring.HighlanderHttpAutoConfiguration;
import dev.highlander.spring.internal.http.ConditionalOnAddress;
import dev.highlander.spring.internal.http.ReactiveSingletonRequestsInstaller;
import dev.highlander.spring.internal.http.SingletonRequestsInstaller;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.restclient.RestTemplateCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.reactive.function.client.support.WebClientHttpServiceGroupConfigurer;

/** Lets the HTTP clients that only Spring Boot 4 has call singletons by name. */
@AutoConfiguration(after = HighlanderHttpAutoConfiguration.class)
@ConditionalOnClass(RestTemplate.class)
@ConditionalOnBean(SingletonRequestsInstaller.class)
@SuppressWarnings("removal") // applications still use RestTemplate
public class Boot4HttpAutoConfiguration {
    /** Called by Spring. */
    public Boot4HttpAutoConfiguration() {}

    /** Covers the templates from {@code RestTemplateBuilder}. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RestTemplateCustomizer.class)
    static class Templates {
        @Bean
        @ConditionalOnAddress
        RestTemplateCustomizer highlanderRestTemplateCustomizer(SingletonRequestsInstaller installer) {
            return installer::addTo;
        }
    }

    /** Covers the clients of {@code @ImportHttpServices}, whose builders are not beans. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RestClientHttpServiceGroupConfigurer.class)
    static class HttpServices {
        @Bean
        @ConditionalOnAddress
        RestClientHttpServiceGroupConfigurer highlanderHttpServices(SingletonRequestsInstaller installer) {
            return groups -> groups.forEachClient((_, builder) -> installer.addTo(builder));
        }
    }

    /** The counterpart of {@link HttpServices} for a {@code WebClient}. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClientHttpServiceGroupConfigurer.class)
    @ConditionalOnBean(ReactiveSingletonRequestsInstaller.class)
    static class ReactiveHttpServices {
        @Bean
        @ConditionalOnAddress
        WebClientHttpServiceGroupConfigurer highlanderReactiveHttpServices(
                ReactiveSingletonRequestsInstaller installer) {
            return groups -> groups.forEachClient((_, builder) -> installer.addTo(builder));
        }
    }
}
