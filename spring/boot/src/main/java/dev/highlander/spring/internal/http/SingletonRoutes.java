package dev.highlander.spring.internal.http;

import dev.highlander.Highlander;
import dev.highlander.Location;
import dev.highlander.Locator;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatusCode;

/** Decides where requests to singletons go, and after which failures they are sent again. All HTTP clients share these rules. */
public final class SingletonRoutes implements AutoCloseable {
    /** The pause between two attempts at the same address. A new child gets the same time to publish its address. */
    public static final Duration PAUSE = Duration.ofSeconds(1);

    private static final String SUFFIX = ".singleton";
    private static final int MISDIRECTED = 421;
    private static final Set<HttpMethod> IDEMPOTENT = Set.of(
            HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS, HttpMethod.TRACE, HttpMethod.PUT, HttpMethod.DELETE);

    private final Highlander highlander;
    private final Map<Key, Locator> locators = new ConcurrentHashMap<>();

    public SingletonRoutes(Highlander highlander) {
        this.highlander = highlander;
    }

    /** Returns the key that a request is for, or null if it is for an ordinary host. */
    public static @Nullable Key keyOf(URI uri) {
        String authority = uri.getAuthority(); // URI finds no host in a name with an underscore
        if (authority == null) {
            return null;
        }
        String host = authority.replaceFirst(":[0-9]*$", "");
        return host.length() > SUFFIX.length() && host.endsWith(SUFFIX)
                ? Key.parse(host.substring(0, host.length() - SUFFIX.length()))
                : null;
    }

    /** Returns the published address with the path and the query of the request. */
    public static URI target(Location where, URI request) {
        String address = where.address().orElseThrow().toString().replaceFirst("/$", "");
        String path = request.getRawPath() == null ? "" : request.getRawPath();
        return URI.create(address + path + (request.getRawQuery() == null ? "" : "?" + request.getRawQuery()));
    }

    /** Whether the singleton runs and has an address. */
    public static boolean isCallable(Location where) {
        return where.isRunning() && where.address().isPresent();
    }

    /** Whether there is no address to wait for, because the singleton has one or does not run. */
    public static boolean isSettled(Location where) {
        return !where.isRunning() || where.address().isPresent();
    }

    /** Returns the failure for a request to a singleton that is not callable. */
    public ConnectException unreachable(Location where) {
        if (where.isRunning()) {
            return new ConnectException("The instance " + where.node().orElse("") + " runs " + where.key()
                    + ", but has published no address. Set highlander.address there.");
        }
        return new ConnectException("No instance is known to run " + where.key() + ": " + where + "."
                + highlander.locks().condition().problem().map(why -> " " + why).orElse(""));
    }

    /**
     * Returns a failure that names the address of the attempt, because the request's own URL has only the key. It has the class of
     * {@code failure}, by which applications tell a timeout from a refusal. Empty if that class takes no message.
     */
    public static Optional<IOException> namingAddress(Location where, IOException failure) {
        try {
            IOException named = failure.getClass().getConstructor(String.class).newInstance(describe(where, failure));
            named.initCause(failure);
            return Optional.of(named);
        } catch (ReflectiveOperationException | IllegalStateException _) {
            return Optional.empty();
        }
    }

    public static String describe(Location where, IOException failure) {
        return "The request to " + where.address().orElseThrow() + ", where "
                + where.node().orElse("an instance") + " runs " + where.key() + ", has failed: " + failure;
    }

    /** Whether the receiver refused the request as meant for another instance, and so has not carried it out. */
    public static boolean isMisdirected(HttpStatusCode status) {
        return status.value() == MISDIRECTED;
    }

    /** Whether a request that got no answer may be sent again. */
    public static boolean mayRepeat(HttpMethod method, @Nullable Throwable failure) {
        return wasNeverSent(failure) || (IDEMPOTENT.contains(method) && isOfTheConnection(failure));
    }

    private static boolean wasNeverSent(@Nullable Throwable failure) {
        return failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || failure instanceof NoRouteToHostException
                || failure instanceof UnknownHostException;
    }

    /** Netty's timeouts are not IOExceptions. They are matched by name, because Netty may be absent. */
    private static boolean isOfTheConnection(@Nullable Throwable failure) {
        return failure instanceof IOException
                || (failure != null && failure.getClass().getName().startsWith("io.netty."));
    }

    public Locator locator(Key key) {
        return locators.computeIfAbsent(key, highlander::locate);
    }

    /** Stops locating the singletons that were called. */
    @Override
    public void close() {
        locators.values().forEach(Locator::close);
    }
}
