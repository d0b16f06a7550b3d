package dev.highlander.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCredential;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bson.Document;
import org.jspecify.annotations.Nullable;

/**
 * A MongoDB server on a port of 127.0.0.1, which dies with this JVM. Needs {@code setpriv} and {@code mongod}. The module that uses this
 * class brings the driver. {@link MongoReplicaSet} starts three.
 */
public final class MongoServer implements LocalServer {
    /** The database that all URLs name. */
    public static final String DATABASE = "test";

    private static final String PROGRAM = "mongod";
    private static final String ADMIN = "admin";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final int port = Ports.take();
    private final Path directory;
    private final List<String> options = new ArrayList<>();
    private final MongoClientSettings.Builder settings = MongoClientSettings.builder();
    private volatile Process process;
    private volatile MongoClient client;

    private MongoServer(@Nullable ServerCertificate certificate, String... further) {
        settings.applyConnectionString(new ConnectionString("mongodb://127.0.0.1:" + port + "/?directConnection=true"))
                .applyToSocketSettings(socket -> socket.readTimeout(LIMIT.toMillis(), MILLISECONDS));
        try {
            directory = MemoryFolders.create("highlander-mongodb-");
            if (certificate != null) {
                Path pem = Files.writeString(directory.resolve("pem"), certificate.certificate() + certificate.key());
                options.addAll(List.of("--tlsMode=requireTLS", "--tlsAllowConnectionsWithoutCertificates"));
                options.addAll(List.of("--tlsCertificateKeyFile=" + pem, "--tlsCAFile=" + pem));
                settings.applyToSslSettings(ssl -> ssl.enabled(true).context(trusting(certificate)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        options.addAll(List.of("--bind_ip=127.0.0.1", "--port=" + port, "--nounixsocket", "--dbpath=" + directory));
        options.addAll(List.of("--wiredTigerCacheSizeGB=0.25", "--setParameter=diagnosticDataCollectionEnabled=false"));
        options.add("--setParameter=enableTestCommands=1"); // for fail points, and for MongoNetwork
        options.addAll(List.of(further));
        serve();
    }

    /** Whether the program is on this machine. */
    public static boolean isInstalled() {
        return missing().isEmpty();
    }

    /** The reason why a test without the program is skipped. */
    public static String missing() {
        return Programs.missing(PROGRAM, "setpriv").orElse("");
    }

    /** Starts an empty standalone server, with further options of {@code mongod}. */
    public static MongoServer start(String... options) {
        return new MongoServer(null, options);
    }

    /** Starts a replica set of one member, which soon elects itself. */
    public static MongoServer startAsOnlyMember() {
        MongoServer server = start("--replSet=set", "--oplogSize=100");
        server.command(
                "{replSetInitiate: {_id: 'set', members: [{_id: 0, host: '127.0.0.1:%d'}]}}".formatted(server.port));
        return server;
    }

    /** Starts a server that accepts only TLS. A client adds {@code tls=true} to the URL. */
    public static MongoServer startWithTls(ServerCertificate certificate) {
        return new MongoServer(certificate);
    }

    /** Starts a server that demands a login. {@link #addUser} makes one. */
    public static MongoServer startWithLogin() {
        return start("--auth").logIn();
    }

    /** Starts a server that demands both a login and TLS. */
    public static MongoServer startWithLogin(ServerCertificate certificate) {
        return new MongoServer(certificate, "--auth").logIn();
    }

    /** A server without users lets a local client create the first one. */
    private MongoServer logIn() {
        addUser(ADMIN, ADMIN, ADMIN, "root");
        client.close();
        settings.credential(MongoCredential.createCredential(ADMIN, ADMIN, ADMIN.toCharArray()));
        client = MongoClients.create(settings.build());
        return this;
    }

    /** Returns a context that trusts only this certificate. */
    public static SSLContext trusting(ServerCertificate certificate) {
        try {
            var pem = new ByteArrayInputStream(certificate.certificate().getBytes(US_ASCII));
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "server", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("The certificate can't be read.", e);
        }
    }

    /** Creates a user of a database, with roles such as {@code readWrite}. */
    public void addUser(String database, String name, String password, String... roles) {
        client.getDatabase(database)
                .runCommand(
                        new Document("createUser", name).append("pwd", password).append("roles", List.of(roles)));
    }

    @Override
    public int port() {
        return port;
    }

    /** The URL of {@link #DATABASE}, without a login or options. */
    public String url() {
        return url(port);
    }

    @Override
    public String url(int at) {
        return "mongodb://127.0.0.1:" + at + "/" + DATABASE;
    }

    @Override
    public long pid() {
        return process.pid();
    }

    @Override
    public Path dataDirectory() {
        return directory;
    }

    /** A client with all rights, which talks only to this server. It is closed when the server ends. */
    public MongoClient client() {
        return client;
    }

    /** Runs a command on the database {@code admin}, such as <code>{hello: 1}</code>. */
    public Document command(String json) {
        return client.getDatabase(ADMIN).runCommand(Document.parse(json));
    }

    /** Copies the documents of {@link #DATABASE} from {@code original}, as a dump and its restore do. */
    public void restoreDumpOf(MongoServer original) {
        MongoDatabase from = original.client.getDatabase(DATABASE);
        for (String collection : from.listCollectionNames()) {
            from.getCollection(collection)
                    .find()
                    .forEach(client.getDatabase(DATABASE).getCollection(collection)::insertOne);
        }
    }

    /** Stops the process until {@link #resume}. Its connections stay open. */
    public void freeze() {
        signal("STOP");
        await("freeze", this::hasStopped);
    }

    /** On a busy machine, other threads still answer requests until the main thread takes the signal. Only Linux shows that. */
    private boolean hasStopped() {
        Path status = Path.of("/proc", Long.toString(pid()), "status");
        try {
            return !Files.exists(status) || Files.readString(status).contains("(stopped)");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void resume() {
        signal("CONT");
    }

    private void signal(String name) {
        try {
            Programs.signal(name, pid());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void crash() {
        process.destroyForcibly();
        Programs.waitFor(process, LIMIT);
        client.close();
    }

    @Override
    public void startAgain() {
        serve();
    }

    /** Starts the server again if it has ended by itself, and returns the fatal lines of its log. Empty if it still runs. */
    Optional<String> startIfEnded() {
        if (process.isAlive()) {
            return Optional.empty();
        }
        String why = "status " + process.exitValue() + "\n"
                + log().lines()
                        .filter(line -> line.contains("\"s\":\"F\""))
                        .limit(10)
                        .collect(Collectors.joining("\n"));
        client.close();
        serve();
        return Optional.of(why);
    }

    private void serve() {
        Path program = Programs.find(PROGRAM).orElseThrow(() -> new IllegalStateException(missing()));
        int earlier = Files.exists(directory.resolve("log")) ? log().length() : 0;
        process = Programs.launch(program, options, directory.resolve("log"));
        client = MongoClients.create(settings.build());
        await("listen", () -> log().indexOf("Waiting for connections", earlier) >= 0);
    }

    /** Waits while this server lives. A command that fails counts as false. */
    void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!holds(condition)) {
            if (Programs.waitFor(process, Duration.ofMillis(200)) || System.nanoTime() - deadline > 0) {
                String log = log();
                crash();
                throw new IllegalStateException(PROGRAM + " has ended, or does not " + what + ": "
                        + log.substring(Math.max(0, log.length() - 20_000)));
            }
        }
    }

    private static boolean holds(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (MongoException _) {
            return false;
        }
    }

    public String log() {
        try {
            return new String(Files.readAllBytes(directory.resolve("log")), US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        crash();
        Ports.giveBack(port);
        try {
            Installation.remove(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
