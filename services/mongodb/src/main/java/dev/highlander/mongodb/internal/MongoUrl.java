package dev.highlander.mongodb.internal;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.WriteConcern;
import dev.highlander.internal.crypto.Tls;
import dev.highlander.lock.LockSettings;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.ServiceUrl;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A connection string with its settings. No message quotes it, because a part in the wrong place may be a password. */
final class MongoUrl {
    private static final String HOST = "(?:\\[[\\w:.%]+]|[\\w.-]+)(?::\\d{1,5})?";

    /** Stricter than the driver, which may take a part of a password for a host, and quote it. */
    private static final Pattern PARTS = Pattern.compile("mongodb(?:\\+srv)?://(?:(?<login>[^/?@]*)@)?(?<hosts>" + HOST
            + "(?:," + HOST + ")*)(?:/[^/?@]*)?(?:\\?[^@]*)?");

    private static final Pattern BROKEN_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
    private static final Pattern SECRET_OPTION = Pattern.compile("(?i)\\?.*(password|token|secret)");

    /** The other drivers and the shell have this option, but the Java driver does not. */
    private static final Pattern CA_FILE = Pattern.compile("(?i)(?<=[?&])tlsCAFile=([^&]*)&?");

    /** The Java driver ignores this option, and the server then only closes the connection. */
    private static final Pattern KEY_FILE = Pattern.compile("(?i)[?&;]tlsCertificateKeyFile=");

    /** The host names of Cosmos DB and DocumentDB, which speak the protocol but have other read concerns. */
    static final Pattern IMITATION =
            Pattern.compile("(?i)\\.((cosmos|documents)\\.azure|docdb(-elastic)?\\.amazonaws)\\.");

    final ServiceUrl settings;
    final String hosts;
    final String database;
    final boolean hasLogin;
    final boolean hasSecret;
    private final String text;
    private final @Nullable SSLContext tls;

    MongoUrl(LockSettings given, Context context, @Nullable SSLContext ownTls) {
        if (IMITATION.matcher(given.url()).find()) {
            throw new IllegalArgumentException(
                    "The URL names Cosmos DB or DocumentDB, which Highlander does not support. "
                            + MongoProblems.SUPPORTED);
        }
        Matcher parts = PARTS.matcher(given.url());
        if (!parts.matches() || BROKEN_ESCAPE.matcher(given.url()).find()) {
            throw new IllegalArgumentException(
                    "The URL of MongoDB can't be read. Write it as mongodb://user:password@host:27017/database,"
                            + " and escape each of @ : / ? % in a password or an option, as %40 for an @.");
        }
        if (ownTls == null && KEY_FILE.matcher(given.url()).find()) {
            throw new IllegalArgumentException(
                    "The URL of MongoDB has the option tlsCertificateKeyFile, which the Java driver lacks."
                            + " Remove it, and give the client certificate to MongoLocks.connect(settings, sslContext) or to an SSL bundle of Spring Boot.");
        }
        Matcher caFile = CA_FILE.matcher(given.url());
        tls = ownTls == null && caFile.find() ? trusting(caFile.group(1)) : ownTls;
        text = caFile.replaceAll("");
        ConnectionString parsed = parseOffline(text);
        settings = ServiceUrl.ofValues(given, context);
        hosts = parts.group("hosts");
        hasLogin = parsed.getCredential() != null;
        hasSecret = Objects.toString(parts.group("login"), "").contains(":")
                || SECRET_OPTION.matcher(text).find();
        database = settings.get("database").orElse(Objects.toString(parsed.getDatabase(), ""));
        if (database.isEmpty() || database.equals("local")) {
            throw new IllegalArgumentException(
                    "The URL of MongoDB names "
                            + (database.isEmpty() ? "no database" : "the database local, which is not replicated")
                            + ". Name your application's database, as in mongodb://host/shop, and add ?authSource=admin if the user is defined in admin.");
        }
    }

    private static ConnectionString parseOffline(String text) {
        try {
            return new ConnectionString(text, (_, _) -> List.of());
        } catch (IllegalArgumentException | UnsupportedOperationException e) {
            // The driver's message may quote options, or the whole URL.
            String why = SECRET_OPTION.matcher(text).find()
                    ? ""
                    : ": " + String.valueOf(e.getMessage()).replace(text, "…").replaceFirst("\\.$", "");
            throw new IllegalArgumentException("The driver of MongoDB refuses the URL" + why + ". Correct the URL.");
        }
    }

    private static SSLContext trusting(String escaped) {
        Path file = Path.of(URLDecoder.decode(escaped, StandardCharsets.UTF_8));
        try (InputStream pem = Files.newInputStream(file)) {
            return Tls.trusting(pem).orElseThrow(() -> new CertificateException(file + " is empty"));
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "The certificates for MongoDB can't be read: " + e
                            + ". Give tlsCAFile a file of certificates in PEM.",
                    e);
        }
    }

    /** Overrides all options that safety or the lease depends on. For {@code mongodb+srv}, this waits for the name server. */
    MongoClientSettings clientSettings(Duration limit) {
        long millis = limit.toMillis();
        ConnectionString url = new ConnectionString(text);
        MongoClientSettings.Builder builder = MongoClientSettings.builder()
                .applicationName("highlander")
                .applyConnectionString(url)
                .readPreference(ReadPreference.primary())
                .readConcern(ReadConcern.MAJORITY)
                .writeConcern(WriteConcern.MAJORITY.withJournal(true))
                .retryWrites(false)
                .retryReads(false)
                // zstd and snappy need libraries that may be missing.
                .compressorList(url.getCompressorList().stream()
                        .filter(each -> each.getName().equals("zlib"))
                        .toList())
                .timeout(millis, TimeUnit.MILLISECONDS)
                .applyToConnectionPoolSettings(
                        pool -> pool.minSize(0).maxSize(0).maxConnectionIdleTime(1, TimeUnit.MINUTES))
                .applyToSocketSettings(socket -> socket.connectTimeout(millis, TimeUnit.MILLISECONDS))
                .applyToServerSettings(monitor -> monitor.heartbeatFrequency(millis, TimeUnit.MILLISECONDS));
        SSLContext context = tls;
        if (context != null) {
            builder.applyToSslSettings(ssl -> ssl.enabled(true).context(context));
        }
        return builder.build();
    }

    @Override
    public String toString() {
        return "MongoDB at " + hosts + "/" + database;
    }
}
