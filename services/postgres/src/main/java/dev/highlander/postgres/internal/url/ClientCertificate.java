package dev.highlander.postgres.internal.url;

import dev.highlander.lock.Condition.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.postgresql.PGProperty;

/** The certificate with which a node logs in. The driver looks for other files than libpq, and reads fewer formats of keys. */
public final class ClientCertificate {
    public static final String CODE = "CERTIFICATE";

    /** Only drivers that read PEM keys have this property. They assume an RSA key unless the property names another algorithm. */
    private static final String KEY_ALGORITHM = "pemKeyAlgorithm";

    private ClientCertificate() {}

    /**
     * Gives the driver the certificate and the key that libpq would use.
     *
     * @param ofSystem whether the driver uses the JVM's own TLS settings, for {@code sslrootcert=system}
     * @return a warning if the driver will not send them. It is only a warning, because the server may not ask for them
     */
    static Optional<Problem> set(LibpqSettings settings, boolean ofSystem, Properties properties) {
        for (PGProperty named : List.of(PGProperty.SSL_CERT, PGProperty.SSL_KEY, PGProperty.SSL_PASSWORD)) {
            String value = settings.value(named.getName());
            if (!value.isEmpty()) {
                named.set(properties, value);
            }
        }
        String given = settings.value("sslcert");
        Path certificate = given.isEmpty() ? settings.certificates("postgresql.crt") : Path.of(given);
        if (!Files.exists(certificate)
                || settings.value("sslcertmode").equals("disable")
                || settings.value("sslmode").equals("disable")) {
            return Optional.empty();
        }
        if (ofSystem) {
            return Optional.of(new Problem(
                    CODE,
                    "The client certificate " + certificate + " is not sent, because of sslrootcert=system.",
                    "If the server asks for it, name a file of CA certificates as sslrootcert, such as"
                            + " /etc/ssl/certs/ca-certificates.crt."));
        }
        boolean readsPem = PGProperty.forName(KEY_ALGORITHM) != null;
        if (settings.value("sslkey").isEmpty()) {
            Path ofDriver = settings.certificates("postgresql.pk8");
            Path key = Files.exists(ofDriver) ? ofDriver : settings.certificates("postgresql.key");
            if (!Files.exists(key)) {
                return Optional.empty();
            }
            // An unreadable key would also fail the log-ins that need no certificate.
            if (!key.equals(ofDriver) && !(readsPem && isPlainAndPrivate(key))) {
                return Optional.of(new Problem(
                        CODE,
                        "The client certificate " + certificate + " is not sent, because the driver can't read its key "
                                + key + ".",
                        "If the server asks for it, convert the key with " + conversion(key.toString(), ofDriver)
                                + "."));
            }
            PGProperty.SSL_KEY.set(properties, key.toString());
        }
        PGProperty.SSL_CERT.set(properties, certificate.toString());
        if (readsPem) {
            algorithm(certificate).ifPresent(name -> properties.putIfAbsent(KEY_ALGORITHM, name));
        }
        return Optional.empty();
    }

    /** Whether a key is in PKCS #8 without a password, and only its owner has access. The driver needs all of that. */
    private static boolean isPlainAndPrivate(Path key) {
        try {
            PosixFileAttributeView posix = Files.getFileAttributeView(key, PosixFileAttributeView.class);
            return posix != null
                    && posix.readAttributes().permissions().stream()
                            .allMatch(permission -> permission.name().startsWith("OWNER_"))
                    && Files.size(key) <= PasswordFile.MAX_BYTES
                    && Files.readString(key, StandardCharsets.ISO_8859_1).startsWith("-----BEGIN PRIVATE KEY-----");
        } catch (IOException _) {
            return false;
        }
    }

    private static Optional<String> algorithm(Path certificate) {
        try (InputStream in = Files.newInputStream(certificate)) {
            return Optional.of(CertificateFactory.getInstance("X.509")
                    .generateCertificate(in)
                    .getPublicKey()
                    .getAlgorithm());
        } catch (IOException | CertificateException _) {
            return Optional.empty(); // the driver reports this when it connects
        }
    }

    /** Explains a failure of the driver to read the client's key or certificate. Empty for any other failure. */
    public static Optional<Problem> unreadable(Throwable failure, Properties properties) {
        Throwable last = failure;
        while (last.getCause() != null) {
            last = last.getCause();
        }
        // Check the stack trace: the SQLSTATE only says "broken connection", and the message is translated.
        boolean ofKeys = Stream.of(last.getStackTrace())
                .anyMatch(frame -> frame.getClassName().matches("org\\.postgresql\\.ssl\\.\\w*KeyManager"));
        String key = PGProperty.SSL_KEY.getOrNull(properties);
        if (!ofKeys || key == null) {
            return Optional.empty();
        }
        Path converted = Path.of(key.replaceFirst("\\.(key|pem)$", "") + ".pk8");
        return Optional.of(new Problem(
                CODE,
                "The driver can't read the client's key " + key + " or its certificate: " + last + ".",
                "Check sslkey, sslcert and sslpassword. If psql takes these files, convert the key with "
                        + conversion(key, converted) + ", and name the result as sslkey."));
    }

    /** Every version of the driver reads the result, whatever the key's algorithm. */
    private static String conversion(String key, Path result) {
        return "\"openssl pkcs8 -topk8 -nocrypt -outform DER -in " + key + " -out " + result + "\"";
    }
}
