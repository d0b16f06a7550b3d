package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.lock.Locks;
import dev.highlander.spring.internal.actuator.EndpointPage;
import dev.highlander.spring.internal.actuator.HighlanderInfo;
import dev.highlander.spring.internal.actuator.HighlanderWebExtension;
import dev.highlander.spring.internal.actuator.LastTransitions;
import dev.highlander.spring.internal.actuator.LocksWatch;
import dev.highlander.spring.internal.actuator.ReactiveCsrfHeader;
import dev.highlander.spring.internal.actuator.ReadOnlyEndpoint;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.PropertiesEndpointAccessResolver;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.info.ConditionalOnEnabledInfoContributor;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Defines Highlander's endpoint and info contributor, if the application has Boot's Actuator. */
@AutoConfiguration(after = HighlanderAutoConfiguration.class)
@ConditionalOnClass({Endpoint.class, InfoContributor.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnBean(HighlanderAutoConfiguration.class)
public class HighlanderActuatorAutoConfiguration {
    /** Boot can keep an endpoint read-only since 3.4, which has added this class. */
    private static final String ACCESS = "org.springframework.boot.actuate.endpoint.Access";

    /** Called by Spring. */
    public HighlanderActuatorAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingClass(ACCESS)
    @ConditionalOnAvailableEndpoint
    ReadOnlyEndpoint highlanderReadOnlyEndpoint(
            Locks locks, Highlander highlander, LocksWatch watch, LastTransitions last) {
        System.getLogger("dev.highlander.spring")
                .log(
                        System.Logger.Level.INFO,
                        "The endpoint highlander has no page and no write operations, because they need Spring Boot 3.4 or newer.");
        return new ReadOnlyEndpoint(new HighlanderEndpoint(locks, highlander, watch, last));
    }

    @Bean
    @ConditionalOnEnabledInfoContributor("highlander")
    HighlanderInfo highlanderInfo(Locks locks, Highlander highlander) {
        return new HighlanderInfo(locks, highlander);
    }

    /** A separate class, because its signatures name types of Boot 3.4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = ACCESS)
    static class WithAccess {
        @Bean
        @ConditionalOnAvailableEndpoint
        HighlanderEndpoint highlanderEndpoint(
                Locks locks, Highlander highlander, LocksWatch watch, LastTransitions last) {
            return new HighlanderEndpoint(locks, highlander, watch, last);
        }

        @Bean
        @ConditionalOnBean(HighlanderEndpoint.class)
        HighlanderWebExtension highlanderWebExtension(
                HighlanderEndpoint endpoint, EndpointPage page, ObjectProvider<Reactive> reactive) {
            return new HighlanderWebExtension(endpoint, page, reactive.getIfAvailable() != null);
        }

        @Bean
        @ConditionalOnBean(HighlanderEndpoint.class)
        EndpointPage highlanderPage(
                Highlander highlander,
                HighlanderProperties properties,
                Environment environment,
                ObjectProvider<EndpointAccessResolver> access) {
            return new EndpointPage(
                    highlander,
                    properties.namespace(),
                    environment,
                    access.getIfUnique(() -> new PropertiesEndpointAccessResolver(environment)));
        }
    }

    /** Exists only if the application runs on WebFlux. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = ACCESS)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class Reactive {
        @Bean
        @ConditionalOnAvailableEndpoint(HighlanderEndpoint.class)
        ReactiveCsrfHeader highlanderCsrfHeader(ObjectProvider<PathMappedEndpoints> endpoints) {
            return new ReactiveCsrfHeader(endpoints);
        }
    }
}
