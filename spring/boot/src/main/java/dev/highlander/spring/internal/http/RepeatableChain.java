package dev.highlander.spring.internal.http;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.ReflectionUtils;

/**
 * The rest of a client's chain of interceptors, which can run several times.
 *
 * <p>Spring Framework 6.2 walks its chain with one iterator, so a second attempt would skip all interceptors. It offers no way to
 * begin again. This class therefore takes the remaining interceptors out of that private iterator, and calls them itself. The
 * emptied chain then only sends the request. The chains of Spring Framework 7 can be repeated as they are.
 */
public record RepeatableChain(List<ClientHttpRequestInterceptor> interceptors, ClientHttpRequestExecution end)
        implements ClientHttpRequestExecution {
    private static final @Nullable Field ITERATOR = iteratorOfSpring6();

    private static @Nullable Field iteratorOfSpring6() {
        try {
            Field iterator = Class.forName(
                            "org.springframework.http.client.InterceptingClientHttpRequest$InterceptingRequestExecution")
                    .getDeclaredField("iterator");
            ReflectionUtils.makeAccessible(iterator);
            return iterator;
        } catch (ClassNotFoundException | NoSuchFieldException _) {
            return null;
        }
    }

    /** Takes over {@code chain}. The caller must use only the result from then on. */
    public static ClientHttpRequestExecution of(ClientHttpRequestExecution chain) {
        if (ITERATOR != null
                && ITERATOR.getDeclaringClass().isInstance(chain)
                && ReflectionUtils.getField(ITERATOR, chain) instanceof Iterator<?> remaining) {
            List<ClientHttpRequestInterceptor> interceptors = new ArrayList<>();
            remaining.forEachRemaining(each -> interceptors.add((ClientHttpRequestInterceptor) each));
            return new RepeatableChain(interceptors, chain);
        }
        return chain;
    }

    @Override
    public ClientHttpResponse execute(HttpRequest request, byte[] body) throws IOException {
        if (interceptors.isEmpty()) {
            return end.execute(request, body);
        }
        return interceptors
                .get(0)
                .intercept(request, body, new RepeatableChain(interceptors.subList(1, interceptors.size()), end));
    }
}
