package dev.highlander.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.highlander.dist.Packaged.Ended;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.StreamSupport;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The script of the Kubernetes example labels the pod that runs the command. A small server stands for the API server. */
class KubernetesExampleIT {
    private static final String ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
    private static final char[] PASSWORD = "secret".toCharArray();

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private Packaged packaged;
    private HttpsServer server;
    private volatile int answer = 200;

    @BeforeEach
    void start() throws Exception {
        packaged = Packaged.warm();
        Path account = Files.createDirectory(packaged.directory().resolve("account"));
        Files.writeString(account.resolve("token"), "a-token");
        Files.writeString(account.resolve("namespace"), "shop");
        server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(certificate(account)));
        server.createContext("/", this::answer);
    }

    @AfterEach
    void stop() {
        server.stop(0);
        packaged.close();
    }

    /** Makes a certificate for this machine, and puts it where pods find that of their API server. */
    private SSLContext certificate(Path account) throws Exception {
        String keys = packaged.directory().resolve("keys").toString();
        String tool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        keytool(
                tool,
                "-genkeypair",
                "-keystore",
                keys,
                "-keyalg",
                "EC",
                "-dname",
                "CN=api",
                "-ext",
                "san=ip:127.0.0.1,ip:::1");
        keytool(
                tool,
                "-exportcert",
                "-keystore",
                keys,
                "-rfc",
                "-file",
                account.resolve("ca.crt").toString());
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream file = Files.newInputStream(Path.of(keys))) {
            store.load(file, PASSWORD);
        }
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(store, PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return context;
    }

    private void keytool(String... words) throws Exception {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("-alias", "api", "-storetype", "PKCS12", "-storepass", String.valueOf(PASSWORD)));
        Ended ended = packaged.run(all, "");
        assertThat(ended.status()).as(ended.out() + ended.err()).isZero();
    }

    private void answer(HttpExchange exchange) throws IOException {
        requests.add(String.join(
                " ",
                exchange.getRequestMethod(),
                exchange.getRequestURI().toString(),
                exchange.getRequestHeaders().getFirst("Authorization"),
                exchange.getRequestHeaders().getFirst("Content-Type"),
                new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
        exchange.sendResponseHeaders(answer, -1);
        exchange.close();
    }

    /** Kubernetes gives an IPv6 address without the brackets that a URL needs. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void the_pod_has_a_label_while_the_command_runs(String host) throws Exception {
        InetAddress address = InetAddress.getByName(host);
        assumeTrue(NetworkInterface.getByInetAddress(address) != null, "this machine lacks the address " + host);
        server.bind(new InetSocketAddress(address, 0), 0);
        server.start();
        assumeTrue(packaged.works("command -v curl"), "no curl here");
        packaged.with("KUBERNETES_SERVICE_HOST", host)
                .with(
                        "KUBERNETES_SERVICE_PORT",
                        Integer.toString(server.getAddress().getPort()))
                .with("HOSTNAME", "mail-relay-1")
                .with("no_proxy", "*");
        String script = script().replace(ACCOUNT, "'" + packaged.directory().resolve("account") + "'")
                .replace(" $dir/", " \"$dir\"/") // this directory has a blank in its name
                .replace(" -m 4 ", " -m 100 "); // for a busy machine

        for (String change : List.of("waiting", "started", "ended")) {
            Ended ended = packaged.with("HIGHLANDER_CHANGE", change).run(List.of("sh", "-c", script), "");
            assertThat(ended.status()).as(ended.err()).isZero();
        }

        String patch = "PATCH /api/v1/namespaces/shop/pods/mail-relay-1 Bearer a-token application/merge-patch+json"
                + " {\"metadata\":{\"labels\":{\"runs-the-command\":";
        assertThat(requests).containsExactly(patch + "null}}}", patch + "\"yes\"}}}", patch + "null}}}");

        answer = 503;
        assertThat(packaged.run(List.of("sh", "-c", script), "").status())
                .as("asks to be repeated")
                .isEqualTo(75);
    }

    @SuppressWarnings("unchecked")
    private String script() throws IOException {
        String manifest = Files.readString(packaged.home().resolve("examples/kubernetes.yaml"));
        Map<String, Object> deployment = (Map<String, Object>) StreamSupport.stream(
                        new Load(LoadSettings.builder().build())
                                .loadAllFromString(manifest)
                                .spliterator(),
                        false)
                .findFirst()
                .orElseThrow();
        Map<String, Object> template =
                (Map<String, Object>) ((Map<String, Object>) deployment.get("spec")).get("template");
        List<Map<String, Object>> containers =
                (List<Map<String, Object>>) ((Map<String, Object>) template.get("spec")).get("containers");
        return ((List<Map<String, Object>>) containers.get(0).get("env"))
                .stream()
                        .filter(variable -> "HIGHLANDER_ON_CHANGE".equals(variable.get("name")))
                        .map(variable -> variable.get("value").toString())
                        .findFirst()
                        .orElseThrow();
    }
}
