package dev.highlander.spring.internal.http;

import dev.highlander.spring.ReactiveSingletonRequests;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * Adds {@link ReactiveSingletonRequests} to every {@code WebClient.Builder} bean. The filter's own bean is created only when a
 * request needs it.
 */
public final class ReactiveSingletonRequestsInstaller implements BeanPostProcessor {
    private final ExchangeFilterFunction filter;
    private final boolean isOn;

    public ReactiveSingletonRequestsInstaller(ObjectProvider<ReactiveSingletonRequests> requests, boolean isOn) {
        this.isOn = isOn;
        filter = (request, next) -> SingletonRoutes.keyOf(request.url()) == null
                ? next.exchange(request)
                : requests.getObject().filter(request, next);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof WebClient.Builder builder) {
            addTo(builder);
        }
        return bean;
    }

    public void addTo(WebClient.Builder builder) {
        if (isOn) {
            builder.filter(filter);
        }
    }
}
