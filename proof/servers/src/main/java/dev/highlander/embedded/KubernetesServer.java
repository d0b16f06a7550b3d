package dev.highlander.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * An API server of Kubernetes with its etcd, on 127.0.0.1, with TLS and RBAC. It has no kubelet and no controllers. It dies with this
 * JVM. Needs {@code setpriv}, and the programs that conda-forge has as {@code kubernetes-server} and {@code etcd}.
 */
public final class KubernetesServer implements LocalServer {
    /** The verbs that a node needs on Leases. */
    public static final List<String> VERBS = List.of("create", "list", "watch", "patch", "delete");

    private static final Duration START_LIMIT = Duration.ofMinutes(4);
    private static @Nullable KubernetesServer shared;

    private final Path directory;
    private final int port = Ports.take();
    private final int etcdPort = Ports.take();
    private final int peerPort = Ports.take();
    private final int proxyPort = Ports.take();
    private final String adminToken = UUID.randomUUID().toString();
    private final AtomicInteger tenants = new AtomicInteger();
    private final Process etcd;
    private volatile Process api;
    private volatile @Nullable HttpClient client;
    private @Nullable Tenant first;
    private @Nullable Process proxy;

    /** The answer to a request. */
    public record Answer(int status, String body) {}

    /**
     * A namespace with the service account {@code app}.
     *
     * @param account has the files that a pod would have: {@code token}, {@code ca.crt} and {@code namespace}
     */
    public record Tenant(String namespace, Path account, int port) {
        public Path tokenFile() {
            return account.resolve("token");
        }

        /** The URL of the lock service. */
        public String url() {
            return url(port);
        }

        /** The same by way of another port. */
        public String url(int at) {
            return "kubernetes:https://127.0.0.1:" + at + "?kubernetes-namespace=" + namespace + "&token-file="
                    + tokenFile() + "&ca-file=" + account.resolve("ca.crt");
        }

        /** The path of its Leases in the API. */
        public String leases() {
            return "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases";
        }
    }

    private KubernetesServer(Path directory) throws IOException, GeneralSecurityException {
        this.directory = directory;
        KeyPair keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
        writePem("accounts.key", "PRIVATE KEY", keys.getPrivate().getEncoded());
        writePem("accounts.pub", "PUBLIC KEY", keys.getPublic().getEncoded());
        Files.writeString(directory.resolve("tokens.csv"), adminToken + ",admin,admin,system:masters\n");
        Files.writeString(kubeconfig(), """
                apiVersion: v1
                kind: Config
                current-context: test
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: default}}]
                """.formatted(address(), caFile(), adminToken));
        String peer = "http://127.0.0.1:" + peerPort;
        etcd = launch(
                "etcd",
                "--name=one",
                "--data-dir=" + dataDirectory(),
                "--log-level=warn",
                "--unsafe-no-fsync", // tests kill processes, not machines
                "--listen-client-urls=http://127.0.0.1:" + etcdPort,
                "--advertise-client-urls=http://127.0.0.1:" + etcdPort,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=one=" + peer);
        try {
            await("etcd", etcd, () -> listens(etcdPort));
            api = serve();
        } catch (RuntimeException e) {
            etcd.destroyForcibly();
            throw e;
        }
    }

    /** The reason why a test is skipped, if the server or one of the {@code further} programs is not installed. */
    public static Optional<String> missing(String... further) {
        return Programs.missing("kube-apiserver", "etcd", "setpriv").or(() -> Programs.missing(further));
    }

    /** Starts an empty one, which takes some seconds. */
    public static KubernetesServer start() {
        try {
            return new KubernetesServer(MemoryFolders.create("highlander-kubernetes-"));
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("The API server did not start.", e);
        }
    }

    /** Returns the server for all tests of this JVM. They must neither crash it nor close it. */
    public static synchronized KubernetesServer shared() {
        if (shared == null) {
            shared = start();
            Runtime.getRuntime().addShutdownHook(new Thread(shared::close));
        }
        return shared;
    }

    /** Makes a new namespace, whose service account has all rights that a node needs. */
    public Tenant newTenant() {
        return newTenant(VERBS);
    }

    /** Makes a new namespace, whose service account has only these rights on Leases. */
    public Tenant newTenant(List<String> verbs) {
        String name = "test-" + tenants.incrementAndGet();
        Tenant tenant = new Tenant(name, directory.resolve(name), port);
        create("/api/v1/namespaces", "{\"metadata\":{\"name\":\"" + name + "\"}}");
        create("/api/v1/namespaces/" + name + "/serviceaccounts", "{\"metadata\":{\"name\":\"app\"}}");
        try {
            Files.createDirectory(tenant.account());
            Files.writeString(tenant.tokenFile(), newToken(tenant));
            Files.writeString(tenant.account().resolve("namespace"), name);
            Files.copy(caFile(), tenant.account().resolve("ca.crt"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!verbs.isEmpty()) {
            grant(tenant, "coordination.k8s.io", "leases", verbs);
        }
        return tenant;
    }

    /** Returns a new token of the tenant's service account. */
    public String newToken(Tenant tenant) {
        String issued = create(
                "/api/v1/namespaces/" + tenant.namespace() + "/serviceaccounts/app/token",
                "{\"spec\":{\"expirationSeconds\":86400}}");
        return issued.replaceFirst("(?s).*\"token\": ?\"([^\"]+)\".*", "$1");
    }

    /** Gives the tenant's service account more rights, and returns when they hold. The group of pods is empty. */
    public void grant(Tenant tenant, String group, String resource, List<String> verbs) {
        String rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/" + tenant.namespace();
        String name = resource + "-" + String.join("-", verbs);
        String quoted = verbs.stream().collect(Collectors.joining("\",\"", "\"", "\""));
        create(rbac + "/roles", """
                {"metadata":{"name":"%s"},"rules":[{"apiGroups":["%s"],"resources":["%s"],"verbs":[%s]}]}
                """.formatted(name, group, resource, quoted));
        create(rbac + "/rolebindings", """
                {"metadata":{"name":"%s"},"roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"Role","name":"%s"},
                 "subjects":[{"kind":"ServiceAccount","name":"app","namespace":"%s"}]}
                """.formatted(name, name, tenant.namespace()));
        String review = """
                {"spec":{"user":"system:serviceaccount:%s:app",
                 "resourceAttributes":{"namespace":"%s","group":"%s","resource":"%s","verb":"%s"}}}
                """.formatted(tenant.namespace(), tenant.namespace(), group, resource, verbs.get(0));
        await(
                "kube-apiserver",
                api,
                () -> create("/apis/authorization.k8s.io/v1/subjectaccessreviews", review)
                        .contains("\"allowed\":true"));
    }

    /** Creates an object as the administrator, and returns it as JSON. */
    public String create(String path, String json) {
        Answer answer = request("POST", path, json);
        if (answer.status() / 100 != 2) {
            throw new IllegalStateException("POST " + path + " has failed: " + answer);
        }
        return answer.body();
    }

    /** Sends a request as the administrator. The body of a {@code PATCH} is a merge patch. */
    public Answer request(String method, String path, String json) {
        return send(HttpRequest.newBuilder(URI.create(address() + path))
                .header("Authorization", "Bearer " + adminToken)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json)));
    }

    /** The size of all keys and values that etcd has stored so far. */
    public long bytesPutIntoEtcd() {
        String name = "etcd_debugging_mvcc_total_put_size_in_bytes ";
        return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + etcdPort + "/metrics")))
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private Answer send(HttpRequest.Builder builder) {
        HttpRequest request = builder.timeout(Duration.ofSeconds(60)).build();
        try {
            HttpResponse<String> response = client().send(request, HttpResponse.BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Runs {@code kubectl} as the administrator, and returns its output. */
    public String kubectl(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("kubectl", "--kubeconfig=" + kubeconfig(), "--cache-dir=" + directory.resolve("cache")));
        command.addAll(List.of(arguments));
        try {
            Programs.Result result = Programs.run(command);
            if (result.exit() != 0) {
                throw new IllegalStateException(command + " has failed: " + result.output());
            }
            return result.output();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the port of a {@code kubectl proxy}, which has the rights of the administrator. The first call starts it. */
    public synchronized int kubectlProxy() {
        if (proxy == null) {
            proxy = launch("kubectl", "proxy", "--kubeconfig=" + kubeconfig(), "--port=" + proxyPort);
            await("kubectl", proxy, () -> listens(proxyPort));
        }
        return proxyPort;
    }

    HttpClient client() throws IOException {
        HttpClient known = client;
        if (known == null) {
            known = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .sslContext(trust())
                    .build();
            client = known;
        }
        return known;
    }

    /** Trusts only this server. */
    private SSLContext trust() throws IOException {
        try (InputStream pem = Files.newInputStream(caFile())) {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                trusted.setCertificateEntry("ca" + trusted.size(), each);
            }
            TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
            managers.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Its address, such as {@code https://127.0.0.1:12345}. */
    public String address() {
        return "https://127.0.0.1:" + port;
    }

    /** The settings of the administrator, for other clients. */
    public Path kubeconfig() {
        return directory.resolve("kubeconfig");
    }

    public Path caFile() {
        return directory.resolve("certs/apiserver.crt");
    }

    /** The tenant of {@link #url}. */
    public synchronized Tenant tenant() {
        if (first == null) {
            first = newTenant();
        }
        return first;
    }

    @Override
    public String url(int at) {
        return tenant().url(at);
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public long pid() {
        return api.pid();
    }

    public long etcdPid() {
        return etcd.pid();
    }

    @Override
    public Path dataDirectory() {
        return directory.resolve("etcd");
    }

    /** Kills the API server, and leaves etcd running. */
    @Override
    public void crash() {
        Programs.waitFor(api.destroyForcibly(), START_LIMIT);
    }

    @Override
    public void startAgain() {
        api = serve();
    }

    private Process serve() {
        Process started = launch(
                "kube-apiserver",
                "--etcd-servers=http://127.0.0.1:" + etcdPort,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--endpoint-reconciler-type=none",
                "--cert-dir=" + caFile().getParent(),
                "--token-auth-file=" + directory.resolve("tokens.csv"),
                "--authorization-mode=RBAC",
                "--service-account-issuer=test",
                "--service-account-key-file=" + directory.resolve("accounts.pub"),
                "--service-account-signing-key-file=" + directory.resolve("accounts.key"),
                "--service-cluster-ip-range=127.77.0.0/24");
        await("kube-apiserver", started, this::isReady);
        return started;
    }

    private boolean isReady() {
        try {
            // The certificate is complete once the server listens.
            return listens(port) && request("GET", "/readyz", "").status() == 200;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    private void await(String program, Process process, BooleanSupplier condition) {
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (Programs.waitFor(process, Duration.ofMillis(100)) || System.nanoTime() - deadline > 0) {
                process.destroyForcibly();
                throw new IllegalStateException(program + " has ended, or does not answer. See " + log(program) + ".");
            }
        }
    }

    /** The output of a program that {@link #launch} has started. */
    public Path log(String program) {
        return directory.resolve(program + ".log");
    }

    /** Starts a program that dies with this JVM. It gets a thread, because the kernel kills it when the thread ends that started it. */
    public Process launch(String program, String... options) {
        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL", program));
        command.addAll(List.of(options));
        ProcessBuilder builder = Programs.builder(command)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(program).toFile()));
        // In a pod, these variables would lead the programs to the cluster that runs the tests.
        builder.environment().keySet().removeIf(name -> name.startsWith("KUBE") || name.startsWith("ETCD"));
        builder.environment().put("GOGC", "400"); // spends memory to save processor time
        CompletableFuture<Process> started = new CompletableFuture<>();
        Thread parent = new Thread(
                () -> {
                    try {
                        Process mine = builder.start();
                        started.complete(mine);
                        mine.waitFor();
                    } catch (IOException | InterruptedException e) {
                        started.completeExceptionally(e);
                    }
                },
                program + " for " + port);
        parent.setDaemon(true);
        parent.start();
        return started.join();
    }

    private void writePem(String file, String what, byte[] bytes) throws IOException {
        String text = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII)).encodeToString(bytes);
        Files.writeString(
                directory.resolve(file), "-----BEGIN " + what + "-----\n" + text + "\n-----END " + what + "-----\n");
    }

    @Override
    public synchronized void close() {
        if (proxy != null) {
            proxy.destroyForcibly();
        }
        crash();
        Programs.waitFor(etcd.destroyForcibly(), START_LIMIT);
        Stream.of(port, etcdPort, peerPort, proxyPort).forEach(Ports::giveBack);
        try {
            Installation.remove(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
