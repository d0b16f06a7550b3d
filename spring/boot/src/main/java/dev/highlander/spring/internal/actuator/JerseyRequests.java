package dev.highlander.spring.internal.actuator;

import dev.highlander.spring.HighlanderEndpoint;
import jakarta.servlet.Filter;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.web.filter.RequestContextFilter;

/** Lets the endpoint see its request on Jersey, as it does on Spring MVC. It needs the request's origin and CSRF token. */
@ManagementContextConfiguration(proxyBeanMethods = false)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(name = "org.glassfish.jersey.server.ResourceConfig")
@ConditionalOnAvailableEndpoint(HighlanderEndpoint.class)
class JerseyRequests {
    @Bean
    FilterRegistrationBean<Filter> highlanderRequestContextFilter() {
        FilterRegistrationBean<Filter> filter = new FilterRegistrationBean<>(new RequestContextFilter());
        filter.setOrder(Ordered.HIGHEST_PRECEDENCE); // Jersey may be a filter itself
        return filter;
    }
}
