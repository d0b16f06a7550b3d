package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.spring.internal.DurationBinding;
import dev.highlander.spring.internal.http.ReactiveSingletonRequestsInstaller;
import dev.highlander.spring.internal.http.SingletonRequestsInstaller;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** Lets Spring's HTTP clients call singletons by name, if the application has these clients. */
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
        return new SingletonRequests(highlander, timeout(environment));
    }

    private static Duration timeout(Environment environment) {
        return Binder.get(environment)
                .bind("highlander.call-patience", Bindable.of(Duration.class), new DurationBinding(BindHandler.DEFAULT))
                .orElse(Duration.ofSeconds(30));
    }

    /**
     * Applies only if instances publish addresses, because a client with an interceptor keeps each request body in memory.
     * Static, because this post-processor must exist before all clients.
     */
    @Bean
    @ConditionalOnProperty("highlander.address")
    static SingletonRequestsInstaller highlanderSingletonRequestsInstaller(ObjectProvider<SingletonRequests> requests) {
        return new SingletonRequestsInstaller(requests);
    }

    /** Lets a {@link WebClient} call singletons by name. A separate class, because WebFlux may be absent. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClient.class)
    static class Reactive {
        @Bean(destroyMethod = "close")
        @ConditionalOnMissingBean
        @Lazy
        ReactiveSingletonRequests highlanderReactiveSingletonRequests(Highlander highlander, Environment environment) {
            return new ReactiveSingletonRequests(highlander, timeout(environment));
        }

        /** Static, because this post-processor must exist before all clients. */
        @Bean
        @ConditionalOnProperty("highlander.address")
        static ReactiveSingletonRequestsInstaller highlanderReactiveSingletonRequestsInstaller(
                ObjectProvider<ReactiveSingletonRequests> requests) {
            return new ReactiveSingletonRequestsInstaller(requests);
        }
    }
}
