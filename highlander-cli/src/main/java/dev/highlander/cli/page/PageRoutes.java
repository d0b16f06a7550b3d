package dev.highlander.cli.page;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.highlander.cli.run.IncomingRequest;
import dev.highlander.cli.run.StatusServer;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.page.internal.Document;
import dev.highlander.page.internal.Page;
import dev.highlander.page.internal.Page.Reply;
import dev.highlander.page.internal.Picture.Permit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The routes of the page. They are found under any prefix, because a proxy need not remove its own. */
final class PageRoutes implements StatusServer.Routes {
    /** Each request or reading of output takes a connection to the lock service. */
    private static final int MAX_AT_ONCE = 4;

    private static final Pattern API = Pattern.compile(".*/api/(state|output|request)");

    private final Page page;
    private final Gate gate;

    /** Has no queue: a request that waited could take effect long after its sender has given up. */
    private final Executor workers = new ThreadPoolExecutor(
            0, MAX_AT_ONCE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), Daemons.factory("highlander-page-request"));

    PageRoutes(Page page, Gate gate) {
        this.page = page;
        this.gate = gate;
    }

    @Override
    public Optional<CompletableFuture<Reply>> answer(IncomingRequest request) {
        String path = request.path().orElse("");
        Matcher api = API.matcher(path);
        if (api.matches()) {
            return Optional.of(gate.checkSite(request)
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> answer(api.group(1), request)));
        }
        // A probe with a mistyped path must not get the page, and succeed.
        boolean isBrowser = request.header("Accept").orElse("").contains("application/xhtml+xml");
        Optional<String> part = request.parameter("name");
        boolean wantsPage = path.equals("/") || (path.endsWith("/") && (isBrowser || part.isPresent()));
        return wantsPage && isRead(request)
                ? Optional.of(completedFuture(Document.part(part, Map.of())))
                : Optional.empty();
    }

    private static boolean isRead(IncomingRequest request) {
        return request.method().equals("GET") || request.method().equals("HEAD");
    }

    private CompletableFuture<Reply> answer(String route, IncomingRequest request) {
        boolean changes = route.equals("request");
        if (changes ? !request.method().equals("POST") : !isRead(request)) {
            return completedFuture(Reply.error(405, "This route takes only " + (changes ? "POST." : "GET.")));
        }
        if (route.equals("state")) {
            return page.state(request.parameter("name"), request.parameter("job"));
        }
        Supplier<Reply> work = changes
                ? () -> send(request)
                : () -> page.output(
                        request.parameter("name").orElse(null),
                        request.parameter("job").orElse(null));
        Permit permit = changes ? page.site().control() : page.site().output();
        if (permit == Permit.OFF) {
            return completedFuture(changes ? page.readOnly() : page.withoutOutput());
        }
        return gate.checkToken(request).map(CompletableFuture::completedFuture).orElseGet(() -> later(work));
    }

    private CompletableFuture<Reply> later(Supplier<Reply> work) {
        try {
            return CompletableFuture.supplyAsync(work, workers).exceptionally(bug -> {
                System.getLogger("dev.highlander.cli")
                        .log(System.Logger.Level.ERROR, "A request of the page has failed.", bug);
                return Reply.error(500, "The request has failed because of a bug. The log has the details.");
            });
        } catch (RejectedExecutionException _) {
            return completedFuture(Reply.error(
                    429,
                    MAX_AT_ONCE
                            + " requests are already in progress, so this one was rejected. Try again in a moment."));
        }
    }

    private Reply send(IncomingRequest request) {
        Map<String, String> fields = new HashMap<>();
        try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), request.body())) {
            if (json.nextToken() == JsonToken.START_OBJECT) {
                for (String name = json.nextName();
                        name != null && json.nextToken() == JsonToken.VALUE_STRING;
                        name = json.nextName()) {
                    fields.put(name, json.getString());
                }
            }
            if (json.currentToken() == JsonToken.END_OBJECT
                    && Set.of("action", "name", "to", "job").containsAll(fields.keySet())) {
                return page.request(fields.get("action"), fields.get("name"), fields.get("to"), fields.get("job"));
            }
        } catch (JacksonException _) {
            // The reply below says what a body must be.
        }
        return Reply.error(
                400,
                "The body must be a JSON object with the string fields action and name, and optionally to or job. It needs a Content-Length of at most "
                        + IncomingRequest.MAX_BODY_BYTES + ".");
    }
}
