package dev.highlander.spring.internal.actuator;

import dev.highlander.Highlander;
import dev.highlander.page.internal.Document;
import dev.highlander.page.internal.NodeSource;
import dev.highlander.page.internal.Page;
import dev.highlander.page.internal.Page.Reply;
import dev.highlander.page.internal.Picture.Permit;
import dev.highlander.page.internal.Picture.Site;
import dev.highlander.spring.internal.DeclaredProperties;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.MimeType;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Serves the page below the endpoint, at {@code page}. So the rules of exposure, access and security for the endpoint cover it too.
 */
public final class EndpointPage implements AutoCloseable {
    static final EndpointId ENDPOINT = EndpointId.of("highlander");

    private static final String MAX_ACCESS = "management.endpoints.access.max-permitted";
    private static final String SHOW_OUTPUT = "highlander.page.show-output";

    private final Page page;

    public EndpointPage(
            Highlander highlander, String namespace, Environment environment, EndpointAccessResolver access) {
        boolean controls = access.accessFor(ENDPOINT, Access.READ_ONLY) == Access.UNRESTRICTED;
        boolean showsOutput = new DeclaredProperties(environment).isOn(SHOW_OUTPUT);
        Site site = new Site(
                namespace,
                "Seen from " + highlander.locks().node().name(),
                controls ? Permit.ON : Permit.OFF,
                controlHint(environment),
                showsOutput ? Permit.ON : Permit.OFF,
                "Set " + SHOW_OUTPUT + "=true to see output and exceptions here.");
        page = new Page(new NodeSource(highlander), site, Page.LINGER_OF_NODE);
    }

    private static String controlHint(Environment environment) {
        Access max = Binder.get(environment).bind(MAX_ACCESS, Access.class).orElse(Access.UNRESTRICTED);
        return max == Access.UNRESTRICTED
                ? "Set management.endpoint.highlander.access=unrestricted to get buttons."
                : "Set both " + MAX_ACCESS
                        + " and management.endpoint.highlander.access to unrestricted to get buttons.";
    }

    /** Returns empty if {@code path} is not one of the page's. */
    Optional<WebEndpointResponse<Object>> read(String path, @Nullable String name, @Nullable String job) {
        return switch (path) {
            case "page", "page/", "page/index.html" ->
                Optional.of(response(Document.part(Optional.ofNullable(name), csrfHeader())));
            case "page/api/state" ->
                Optional.of(response(page.state(Optional.ofNullable(name), Optional.ofNullable(job))
                        .join()));
            case "page/api/output" -> Optional.of(response(page.output(name, job)));
            default -> Optional.empty();
        };
    }

    WebEndpointResponse<Object> request(
            @Nullable String action, @Nullable String name, @Nullable String to, @Nullable String job) {
        return response(page.request(action, name, to, job));
    }

    /** Spring Security refuses a POST without this header. It is read by name, because that library may be absent. */
    private static Map<String, String> csrfHeader() {
        RequestAttributes request = RequestContextHolder.getRequestAttributes();
        Object csrf = request == null ? null : request.getAttribute("_csrf", RequestAttributes.SCOPE_REQUEST);
        return csrf == null ? Map.of() : csrfHeader(csrf);
    }

    static Map<String, String> csrfHeader(Object csrf) {
        BeanWrapper token = PropertyAccessorFactory.forBeanPropertyAccess(csrf);
        return Map.of(
                String.valueOf(token.getPropertyValue("headerName")), String.valueOf(token.getPropertyValue("token")));
    }

    private static WebEndpointResponse<Object> response(Reply reply) {
        return new WebEndpointResponse<>(
                new ByteArrayResource(reply.body()), reply.status(), MimeType.valueOf(reply.type()));
    }

    @Override
    public void close() {
        page.close();
    }
}
