package dev.highlander.spring.internal.http;

import dev.highlander.spring.SingletonRequests;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Adds {@link SingletonRequests} to all beans that are HTTP clients. The interceptor's own bean is created only when a request
 * needs it.
 */
@SuppressWarnings("removal") // applications still use RestTemplate
public final class SingletonRequestsInstaller implements BeanPostProcessor {
    private final ClientHttpRequestInterceptor interceptor;
    private final boolean isOn;

    public SingletonRequestsInstaller(ObjectProvider<SingletonRequests> requests, boolean isOn) {
        this.isOn = isOn;
        interceptor = (request, body, execution) -> SingletonRoutes.keyOf(request.getURI()) == null
                ? execution.execute(request, body)
                : requests.getObject().intercept(request, body, execution);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof RestClient.Builder builder) {
            addTo(builder);
        } else if (bean instanceof RestTemplate template) {
            addTo(template);
        }
        return bean;
    }

    public void addTo(RestClient.Builder builder) {
        if (isOn) {
            builder.requestInterceptor(interceptor);
        }
    }

    /** Adds the interceptor only once, because a template from Boot's builder may be a bean too. */
    public void addTo(RestTemplate template) {
        if (isOn && !template.getInterceptors().contains(interceptor)) {
            template.getInterceptors().add(interceptor);
        }
    }
}
