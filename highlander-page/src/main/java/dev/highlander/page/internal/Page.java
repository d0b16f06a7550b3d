package dev.highlander.page.internal;

import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.internal.request.UnsentRequestException;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.page.internal.Picture.Permit;
import dev.highlander.page.internal.Picture.Site;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of the page. The web server checks a viewer's token and site before it calls these methods. They may be called
 * from any thread.
 */
public final class Page implements AutoCloseable {
    /** A node's page reads for this long after its last viewer. So it costs nothing on most days. */
    public static final Duration LINGER_OF_NODE = Duration.ofHours(1);

    /** A first reading takes longer only if the lock service or a node hangs. */
    private static final long TIMEOUT_SECONDS = 8;

    private final Source source;
    private final Site site;
    private final Watch watch;

    /** The status and the body of an answer. Viewers share the body, so nobody may change it. */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares it
    public record Reply(int status, String type, byte[] body) {
        private static final String JSON = "application/json";

        public static Reply error(int status, String sentence) {
            return json(status, new Refusal(sentence, Optional.empty()));
        }

        private static Reply json(int status, Record body) {
            return new Reply(status, JSON, Json.bytes(body));
        }
    }

    /** {@code unsent} is true if a request has failed before it could have any effect. */
    record Refusal(String error, Optional<Boolean> unsent) {}

    record Output(
            String node,
            long token,
            Instant began,
            Instant saved,
            String text,
            boolean cut,
            Optional<Failure> failure) {}

    record Failure(String node, long token, Instant began, String text, boolean cut) {
        static Failure of(LastOutput kept) {
            return new Failure(
                    kept.node(),
                    kept.token(),
                    kept.began(),
                    new String(kept.bytes(), StandardCharsets.UTF_8),
                    kept.isCut());
        }
    }

    /** Reads nothing yet. After a viewer has come, the page reads the lock service until it has had none for {@code linger}. */
    public Page(Source source, Site site, Duration linger) {
        this(source, site, new Watch.Pace(Duration.ofSeconds(1), Duration.ofSeconds(15), linger));
    }

    Page(Source source, Site site, Watch.Pace pace) {
        this.source = source;
        this.site = site;
        this.watch = new Watch(source, site, pace);
    }

    public Site site() {
        return site;
    }

    /** Waits for the first reading, and returns the reason if it has failed. */
    public Optional<String> firstError() {
        return watch.latest().join().picture().error();
    }

    /** Answers with all keys, or with one key and all its history, and one of its listed jobs. Never blocks. */
    public CompletableFuture<Reply> state(Optional<String> key, Optional<String> job) {
        return watch.latest()
                .thenApply(shot -> key.map(
                                name -> Reply.json(200, shot.picture().only(name, job, shot.verdict())))
                        .orElseGet(() -> new Reply(200, Reply.JSON, shot.overview())))
                .completeOnTimeout(
                        Reply.error(503, "The lock service has not answered yet. Check whether it runs."),
                        TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
    }

    /** Answers with the last output of a key, and that of its last failure. Blocks. */
    public Reply output(@Nullable String key, @Nullable String job) {
        if (site.output() == Permit.OFF) {
            return withoutOutput();
        }
        return answer(() -> {
            String name = required("name", key);
            Optional<Failure> failure = source.failure(Key.parse(name)).map(Failure::of);
            return source.output(Key.parse(name), job == null ? name : job)
                    .map(last -> Reply.json(
                            200,
                            new Output(
                                    last.node(),
                                    last.token(),
                                    last.began(),
                                    last.saved(),
                                    new String(last.bytes(), StandardCharsets.UTF_8),
                                    last.isCut(),
                                    failure)))
                    .orElseGet(() ->
                            Reply.error(404, "No output of " + name + " is available here. " + whyNoOutput(name)));
        });
    }

    private String whyNoOutput(String key) {
        boolean isOfAgent = watch.latest()
                .thenApply(shot -> shot.keysOfAgents().contains(Key.parse(key).normal()))
                .getNow(false);
        return isOfAgent
                ? "A job with keep-output: false has none, and prints only to its agent's log. Otherwise try the page of that agent."
                : "For Java code, only the last exception is kept, and only on the node that ran it. Read the page or the log of that node.";
    }

    /** Sends a request to the nodes, and answers with its receipt. Blocks until the request has had its effect, or has failed. */
    public Reply request(@Nullable String action, @Nullable String name, @Nullable String to, @Nullable String job) {
        if (site.control() == Permit.OFF) {
            return readOnly();
        }
        return answer(() -> {
            Receipt receipt = source.request(requestOf(required("action", action), required("name", name), to, job));
            watch.hurry();
            return Reply.json(receipt.succeeded() ? 200 : 409, receipt);
        });
    }

    /** The answer to a request while control is off. */
    public Reply readOnly() {
        return Reply.error(403, "This page is read-only. " + site.controlHint());
    }

    /** The answer to a question for output while output is off. */
    public Reply withoutOutput() {
        return Reply.error(403, "Output is switched off. " + site.outputHint());
    }

    private static Request requestOf(String action, String name, @Nullable String to, @Nullable String job) {
        // A pause of one job would stop all jobs of its key, and a job can't be started on a chosen node.
        if ((job != null && !Set.of("start", "stop", "acknowledge").contains(action))
                || (to != null && !action.equals("move"))) {
            throw new IllegalArgumentException(
                    "The field job is only for the actions start, stop and acknowledge, and the field to is only for move. Leave it out.");
        }
        return switch (action) {
            case "start" -> job == null ? Request.runNow(Key.parse(name)) : Request.runNow(Key.parse(name), job);
            case "stop" -> job == null ? Request.stop(Key.parse(name)) : Request.stop(Key.parse(name), job);
            case "acknowledge" ->
                job == null ? Request.acknowledge(Key.parse(name)) : Request.acknowledge(Key.parse(name), job);
            case "pause" -> Request.pause(Key.parse(name));
            case "resume" -> Request.resume(Key.parse(name));
            case "step-down" -> Request.stepDown(Key.parse(name));
            case "move" -> Request.move(Key.parse(name), required("to", to));
            case "drain" -> Request.drain(name);
            case "undrain" -> Request.undrain(name);
            default ->
                throw new IllegalArgumentException("There is no action " + action
                        + ". Give start, stop, acknowledge, pause, resume, step-down, move, drain or undrain.");
        };
    }

    private static String required(String field, @Nullable String value) {
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException("The request has no " + field + ". Give one.");
        }
        return value;
    }

    private interface Question {
        Reply ask() throws InterruptedException;
    }

    private static Reply answer(Question question) {
        try {
            return question.ask();
        } catch (IllegalArgumentException e) {
            return Reply.error(400, String.valueOf(e.getMessage()));
        } catch (LocksUnavailableException | UnsupportedOperationException e) {
            Optional<Boolean> unsent = UnsentRequestException.hasCaused(e) ? Optional.of(true) : Optional.empty();
            return Reply.json(503, new Refusal(String.valueOf(e.getMessage()), unsent));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Reply.error(503, "The server shut down before the request was complete.");
        }
    }

    @Override
    public void close() {
        watch.close();
    }
}
