package dev.highlander.spring.internal.locks;

import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.redis.RedisLocks;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundles;

/**
 * Reads {@code spring.data.redis.*} with the precedence that Spring Boot gives them. It needs no class of Spring Data, and borrows no
 * connection: the application's client reconnects and repeats commands.
 */
record ApplicationRedis(Binder binder) {
    private static final String PREFIX = "spring.data.redis.";

    /** Opens the locks with all of {@code common} but its URL. */
    Locks open(LockSettings common, BeanFactory beans) {
        LockSettings settings = settings(common);
        Optional<String> bundle = text("ssl.bundle").filter(_ -> settings.url().startsWith("rediss"));
        if (bundle.isEmpty()) {
            return RedisLocks.connect(settings);
        }
        SslBundles bundles = beans.getBeanProvider(SslBundles.class).getIfUnique();
        try {
            if (bundles != null) {
                return RedisLocks.connect(
                        settings, bundles.getBundle(bundle.get()).createSslContext());
            }
        } catch (NoSuchSslBundleException _) {
            // It is reported below.
        }
        throw new IllegalArgumentException("The application has no SSL bundle \"" + bundle.get() + "\".");
    }

    LockSettings settings(LockSettings common) {
        Optional<URI> url = text("url").map(ApplicationRedis::parse);
        boolean hasSentinels =
                text("sentinel.master").isPresent() || !list("sentinel.nodes").isEmpty();
        boolean tls = url.filter(given -> given.getScheme().equals("rediss")).isPresent()
                || binder.bind(PREFIX + "ssl.enabled", Boolean.class)
                        .orElseGet(() -> text("ssl.bundle").isPresent());
        String start = (tls ? "rediss" : "redis") + (hasSentinels ? "-sentinel://" : "://");
        String hosts = hasSentinels ? String.join(",", list("sentinel.nodes")) : server(url);
        LockSettings settings = LockSettings.of(
                url.isPresent()
                        ? start + loginOf(url.get()) + hosts + url.get().getRawPath()
                        : start + hosts + "/" + number("database", 0));
        if (url.isEmpty()) {
            settings = with(with(settings, "user", "username"), "password", "password");
        }
        if (hasSentinels) {
            settings = with(settings, "master", "sentinel.master");
            settings = with(settings, "sentinel-user", "sentinel.username");
            settings = with(settings, "sentinel-password", "sentinel.password");
        }
        return LockProperties.merge(settings, common);
    }

    /** Boot's default of localhost is not taken, because each machine would then have locks of its own. */
    private String server(Optional<URI> url) {
        for (String several : List.of("cluster.nodes", "masterreplica.nodes")) {
            if (!list(several).isEmpty()) {
                throw new IllegalArgumentException(
                        PREFIX + several + " is set, but Highlander needs one primary, or Sentinels that name it.");
            }
        }
        if (url.isPresent()) {
            return url.get().getRawAuthority().substring(loginOf(url.get()).length());
        }
        String host = text("host")
                .orElseThrow(() ->
                        new IllegalArgumentException("None of " + PREFIX + "host, .url and .sentinel.nodes is set."));
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + number("port", 6379);
    }

    private static String loginOf(URI url) {
        return url.getRawAuthority().substring(0, url.getRawAuthority().lastIndexOf('@') + 1);
    }

    private static URI parse(String text) {
        try {
            URI url = new URI(text);
            if (url.getRawAuthority() != null && String.valueOf(url.getScheme()).matches("rediss?")) {
                return url;
            }
        } catch (URISyntaxException _) {
            // It is reported below.
        }
        throw new IllegalArgumentException(PREFIX + "url is not a URL such as redis://user:password@host:6379.");
    }

    private LockSettings with(LockSettings settings, String setting, String property) {
        return text(property).map(value -> settings.set(setting, value)).orElse(settings);
    }

    private Optional<String> text(String property) {
        return Optional.of(binder.bind(PREFIX + property, String.class).orElseGet(() -> ""))
                .filter(value -> !value.isEmpty());
    }

    private int number(String property, int usual) {
        return binder.bind(PREFIX + property, Integer.class).orElseGet(() -> usual);
    }

    private List<String> list(String property) {
        return binder.bind(PREFIX + property, Bindable.listOf(String.class)).orElseGet(List::of);
    }
}
