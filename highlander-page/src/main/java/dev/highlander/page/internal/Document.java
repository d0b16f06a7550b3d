package dev.highlander.page.internal;

import dev.highlander.page.internal.Page.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Serves the page's HTML, style and script, which contain no data. A query names the last two, so they are found under any path. They are
 * not inlined, because an application's Content-Security-Policy may forbid that.
 */
public final class Document {
    /** Each script may use those before it. */
    private static final List<String> SCRIPTS = List.of(
            "dom.js",
            "words.js",
            "cron.js",
            "api.js",
            "menu.js",
            "dialog.js",
            "requests.js",
            "moves.js",
            "timeline.js",
            "keys.js",
            "lists.js",
            "output.js",
            "views.js",
            "places.js",
            "main.js");

    private static final String HTML = read("page.html");
    private static final Map<String, Reply> PARTS = Map.of(
            "page.css",
            reply("text/css", read("page.css")),
            "page.js",
            reply("text/javascript", SCRIPTS.stream().map(Document::read).collect(Collectors.joining("\n"))));

    private Document() {}

    /** Returns the part with this name, or else the HTML. The page sends {@code headers} with its requests. */
    public static Reply part(Optional<String> name, Map<String, String> headers) {
        return name.map(PARTS::get).orElseGet(() -> html(headers));
    }

    private static Reply html(Map<String, String> headers) {
        String query = headers.entrySet().stream()
                .map(each -> encoded(each.getKey()) + "=" + encoded(each.getValue()))
                .collect(Collectors.joining("&amp;"));
        return reply("text/html", HTML.replace("@HEADERS@", query));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static Reply reply(String type, String text) {
        return new Reply(200, type + ";charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    private static String read(String name) {
        try (InputStream in = Objects.requireNonNull(Document.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
