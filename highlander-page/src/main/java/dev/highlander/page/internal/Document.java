package dev.highlander.page.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Joins the page's files into one document. So the page needs no path but that of its API, and its policy can forbid all other
 * scripts and styles.
 */
final class Document {
    /** Each script may use those before it. */
    private static final List<String> SCRIPTS =
            List.of("dom.js", "words.js", "api.js", "requests.js", "timeline.js", "views.js", "main.js");

    private static final String HTML = assemble();

    private Document() {}

    /** {@code headers} are sent with each request of the page. */
    static byte[] bytes(Map<String, String> headers) {
        String query = headers.entrySet().stream()
                .map(each -> encoded(each.getKey()) + "=" + encoded(each.getValue()))
                .collect(Collectors.joining("&amp;"));
        return HTML.replace("@HEADERS@", query).getBytes(StandardCharsets.UTF_8);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static String assemble() {
        String style = read("page.css");
        String script = SCRIPTS.stream().map(Document::read).collect(Collectors.joining("\n"));
        String policy =
                "default-src 'none'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; style-src "
                        + hash(style) + "; script-src " + hash(script);
        return read("page.html")
                .replace("@POLICY@", policy)
                .replace("@STYLE@", style)
                .replace("@SCRIPT@", script);
    }

    /** Browsers hash a script after they have replaced its line ends, which Git may have written for Windows. */
    private static String read(String name) {
        try (InputStream in = Objects.requireNonNull(Document.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("\r\n", "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String hash(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return "'sha256-" + Base64.getEncoder().encodeToString(digest) + "'";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256.", e);
        }
    }
}
