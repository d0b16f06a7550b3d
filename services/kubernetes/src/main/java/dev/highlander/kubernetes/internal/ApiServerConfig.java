package dev.highlander.kubernetes.internal;

import dev.highlander.internal.crypto.Tls;
import dev.highlander.internal.settings.TextFile;
import dev.highlander.spi.ServiceUrl;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The way to one namespace of an API server. All methods throw {@link IllegalArgumentException} for a setting or file that can't be used.
 *
 * @param server its address, without a slash at the end
 * @param namespace a namespace of Kubernetes, not of Highlander
 * @param caFile without it, the JVM's own authorities are trusted
 */
public record ApiServerConfig(String server, String namespace, Optional<Path> tokenFile, Optional<Path> caFile) {
    /** Kubernetes puts the files of a pod's service account here. */
    public static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    static final String NAMESPACE = "kubernetes-namespace";
    static final String TOKEN_FILE = "token-file";
    static final String CA_FILE = "ca-file";

    private static final String OUTSIDE = "kubernetes:http://127.0.0.1:8001?" + NAMESPACE + "=NAME";
    private static final int MAX_FILE_BYTES = 1 << 20;

    /** Reads a URL. Only a URL without a server uses the pod's {@code account}, so its token never goes to another server. */
    public static ApiServerConfig of(ServiceUrl url, Map<String, String> environment, Path account) {
        Optional<Path> token = url.get(TOKEN_FILE).map(Path::of);
        Optional<Path> ca = url.get(CA_FILE).map(Path::of);
        ApiServerConfig access;
        if (url.location().isEmpty() || url.location().equals("//")) {
            access = new ApiServerConfig(
                    serverOfPod(environment),
                    url.get(NAMESPACE).orElseGet(() -> read(account.resolve("namespace"), NAMESPACE)),
                    token.or(() -> Optional.of(account.resolve("token"))),
                    ca.or(() -> Optional.of(account.resolve("ca.crt"))));
        } else {
            String server = server(url.location(), token.isPresent(), ca.isPresent());
            // A default could differ between nodes, which would then run two copies.
            String namespace = url.get(NAMESPACE)
                    .orElseThrow(() -> new IllegalArgumentException("The URL names an API server, but no namespace of"
                            + " Kubernetes. Add the parameter " + NAMESPACE + ", as in " + OUTSIDE + "."));
            access = new ApiServerConfig(server, namespace, token, ca);
        }
        if (!access.namespace.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
            throw url.invalid(NAMESPACE, "at most 63 lower-case letters, digits and dashes");
        }
        access.token();
        access.authorities().ifPresent(access::trusting);
        return access;
    }

    private static String serverOfPod(Map<String, String> environment) {
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        if (host.isEmpty()) {
            throw new IllegalArgumentException("The URL names no API server, and this process is not in a pod:"
                    + " KUBERNETES_SERVICE_HOST is not set. Run kubectl proxy, and write " + OUTSIDE + ".");
        }
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        return server("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port, true, true);
    }

    /** The messages do not quote the address, which may contain a password. */
    private static String server(String address, boolean hasToken, boolean hasCa) {
        String host;
        try {
            URI uri = new URI(address);
            boolean isPlain = uri.getUserInfo() == null && uri.getQuery() == null && uri.getFragment() == null;
            host = isPlain && uri.getPort() <= 65_535 && address.matches("https?://.*") ? uri.getHost() : null;
        } catch (URISyntaxException _) {
            host = null;
        }
        if (host == null) {
            throw new IllegalArgumentException(
                    "The address of the API server is not of the form https://HOST:PORT. In a pod, use the URL \"kubernetes:\". Elsewhere, write a URL such as "
                            + OUTSIDE + ".");
        }
        boolean isLoopback = host.matches("localhost|127(\\.\\d+){3}|\\[::1]");
        if (address.startsWith("http:") && (hasCa || (hasToken && !isLoopback))) {
            throw new IllegalArgumentException("The setting " + (hasCa ? CA_FILE : TOKEN_FILE)
                    + " needs TLS, but the address of the API server begins with http:. Write https: instead.");
        }
        return address.replaceFirst("/+$", "");
    }

    /** Reads the token anew. */
    Optional<String> token() {
        return tokenFile.map(file -> {
            String token = read(file, TOKEN_FILE);
            if (!token.matches("[!-~]+")) { // the HTTP client would quote it in its own message
                throw unusable(file, TOKEN_FILE, "it does not contain exactly one bearer token");
            }
            return token;
        });
    }

    /** Reads the certificates of the authorities anew, as PEM. */
    Optional<String> authorities() {
        return caFile.map(file -> read(file, CA_FILE));
    }

    SSLContext trusting(String authorities) {
        try {
            var pem = new ByteArrayInputStream(authorities.getBytes(StandardCharsets.UTF_8));
            return Tls.trusting(pem).orElseThrow(() -> unusable(caFile.orElseThrow(), CA_FILE, "it is empty"));
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(caFile.orElseThrow(), CA_FILE, "it has no certificates in PEM (" + e.getMessage() + ")");
        }
    }

    private static String read(Path file, String setting) {
        return TextFile.read(file, MAX_FILE_BYTES, why -> unusable(file, setting, why))
                .strip();
    }

    private static IllegalArgumentException unusable(Path file, String setting, String why) {
        return new IllegalArgumentException("The file " + file + " can't be used: " + why
                + ". Set automountServiceAccountToken: true in a pod, or correct the setting " + setting + ".");
    }

    @Override
    public String toString() {
        return "Kubernetes at " + server + ", namespace " + namespace;
    }
}
