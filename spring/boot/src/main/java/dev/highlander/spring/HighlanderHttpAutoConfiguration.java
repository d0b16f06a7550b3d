package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.spring.internal.http.ReactiveSingletonRequestsInstaller;
import dev.highlander.spring.internal.http.SingletonRequestsInstaller;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** Requests to singletons by their names, where the application has Spring's HTTP clients. */
@AutoConfiguration(after = HighlanderAutoConfiguration.class)
@ConditionalOnClass(RestClient.class)
@ConditionalOnBean(HighlanderAutoConfiguration.class)
public class HighlanderHttpAutoConfiguration {
    /** Called by Spring. */
    public HighlanderHttpAutoConfiguration() {}

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    @Lazy
    SingletonRequests highlanderSingletonRequests(Highlander highlander, Environment environment) {
        return new SingletonRequests(highlander, patience(environment));
    }

    private static Duration patience(Environment environment) {
        return Binder.get(environment)
                .bind("highlander.call-patience", Duration.class)
                .orElse(Duration.ofSeconds(30));
    }

    /**
     * Only where instances publish addresses, since an interceptor has its client keep each request's body in memory. Static, since it
     * has to be there before all clients.
     */
    @Bean
    @ConditionalOnProperty("highlander.address")
    static SingletonRequestsInstaller highlanderSingletonRequestsInstaller(ObjectProvider<SingletonRequests> requests) {
        return new SingletonRequestsInstaller(requests);
    }

    /** The same for {@link WebClient}. Apart from the rest, since an application may have no WebFlux. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClient.class)
    static class Reactive {
        @Bean(destroyMethod = "close")
        @ConditionalOnMissingBean
        @Lazy
        ReactiveSingletonRequests highlanderReactiveSingletonRequests(Highlander highlander, Environment environment) {
            return new ReactiveSingletonRequests(highlander, patience(environment));
        }

        /** Static, since it has to be there before all clients. */
        @Bean
        @ConditionalOnProperty("highlander.address")
        static ReactiveSingletonRequestsInstaller highlanderReactiveSingletonRequestsInstaller(
                ObjectProvider<ReactiveSingletonRequests> requests) {
            return new ReactiveSingletonRequestsInstaller(requests);
        }
    }
}
