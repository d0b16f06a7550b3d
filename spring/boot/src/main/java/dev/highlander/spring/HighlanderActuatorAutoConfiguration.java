package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.lock.Locks;
import dev.highlander.spring.internal.actuator.EndpointPage;
import dev.highlander.spring.internal.actuator.HighlanderInfo;
import dev.highlander.spring.internal.actuator.HighlanderWebExtension;
import dev.highlander.spring.internal.actuator.LastTransitions;
import dev.highlander.spring.internal.actuator.LocksWatch;
import dev.highlander.spring.internal.actuator.ReactiveCsrfHeader;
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
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Defines Highlander's endpoint and info contributor, if the application has Boot's Actuator. */
@AutoConfiguration(after = HighlanderAutoConfiguration.class)
@ConditionalOnClass({Endpoint.class, InfoContributor.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnBean(HighlanderAutoConfiguration.class)
public class HighlanderActuatorAutoConfiguration {
    /** Called by Spring. */
    public HighlanderActuatorAutoConfiguration() {}

    @Bean
    @ConditionalOnEnabledInfoContributor("highlander")
    HighlanderInfo highlanderInfo(Locks locks, Highlander highlander) {
        return new HighlanderInfo(locks, highlander);
    }

    @Bean
    @ConditionalOnAvailableEndpoint
    HighlanderEndpoint highlanderEndpoint(Locks locks, Highlander highlander, LocksWatch watch, LastTransitions last) {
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

    /** Exists only if the application runs on WebFlux. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class Reactive {
        @Bean
        @ConditionalOnAvailableEndpoint(HighlanderEndpoint.class)
        ReactiveCsrfHeader highlanderCsrfHeader(ObjectProvider<PathMappedEndpoints> endpoints) {
            return new ReactiveCsrfHeader(endpoints);
        }
    }
}
