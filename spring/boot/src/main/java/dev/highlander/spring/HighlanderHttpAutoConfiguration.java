package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.spring.internal.DeclaredProperties;
import dev.highlander.spring.internal.http.LateAddress;
import dev.highlander.spring.internal.http.PublishedAddress;
import dev.highlander.spring.internal.http.ReactiveSingletonRequestsInstaller;
import dev.highlander.spring.internal.http.SingletonRequestsInstaller;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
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

    @Bean(PublishedAddress.BEAN)
    PublishedAddress highlanderPublishedAddress(Highlander highlander, Environment environment) {
        return new PublishedAddress(highlander, environment);
    }

    private static Duration timeout(Environment environment) {
        return new DeclaredProperties(environment)
                .find("highlander.call-patience", Duration.class)
                .orElseThrow();
    }

    /**
     * Clients are changed only if instances publish addresses, because a client with an interceptor keeps each request body in memory.
     * This is not a condition, because a build ahead of time does not know the address of an instance.
     */
    private static boolean hasAddress(Environment environment) {
        return environment.containsProperty("highlander.address");
    }

    @Bean
    static LateAddress highlanderLateAddress(Environment environment) {
        return new LateAddress(() -> hasAddress(environment));
    }

    /** Static, because this post-processor must exist before all clients. */
    @Bean
    static SingletonRequestsInstaller highlanderSingletonRequestsInstaller(
            ObjectProvider<SingletonRequests> requests, Environment environment) {
        return new SingletonRequestsInstaller(requests, hasAddress(environment));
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
        static ReactiveSingletonRequestsInstaller highlanderReactiveSingletonRequestsInstaller(
                ObjectProvider<ReactiveSingletonRequests> requests, Environment environment) {
            return new ReactiveSingletonRequestsInstaller(requests, hasAddress(environment));
        }
    }
}
