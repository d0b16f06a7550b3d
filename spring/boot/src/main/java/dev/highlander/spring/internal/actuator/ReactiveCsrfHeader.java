package dev.highlander.spring.internal.actuator;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/** Sends Spring Security's CSRF token in a header of the page, because an endpoint on WebFlux can't see its request. */
public record ReactiveCsrfHeader(ObjectProvider<PathMappedEndpoints> endpoints) implements WebFilter {
    private static final Pattern PAGE = Pattern.compile("(.*)/page(/|/index\\.html)?");

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        Mono<?> csrf = exchange.getAttribute("org.springframework.security.web.server.csrf.CsrfToken");
        if (csrf == null
                || !isPage(
                        exchange.getRequest().getPath().pathWithinApplication().value())) {
            return chain.filter(exchange);
        }
        return csrf.flatMapIterable(token -> EndpointPage.csrfHeader(token).entrySet())
                .map(header -> header.getKey() + "=" + URLEncoder.encode(header.getValue(), StandardCharsets.UTF_8))
                .doOnNext(header -> exchange.getResponse().getHeaders().set("Highlander-Csrf", header))
                .then(chain.filter(exchange));
    }

    private boolean isPage(String path) {
        Matcher page = PAGE.matcher(path);
        return page.matches()
                && endpoints.stream().anyMatch(all -> page.group(1).equals(all.getPath(EndpointPage.ENDPOINT)));
    }
}
