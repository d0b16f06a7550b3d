package dev.highlander.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Request;
import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.Requester;
import dev.highlander.internal.status.StatusReader;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** The same texts and notes for each lock service, so that a test can see how the service stores them. */
final class Hints implements AutoCloseable {
    static final String TEXT = "who mail-relay;and more";

    private static final long SINCE = 1_797_570_000_000L;
    private static final long TIMEOUT_SECONDS = 120;

    private final Locks locks;
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final Subscription subscription;

    /** Returns when {@code locks} hears texts. */
    Hints(Locks locks) throws InterruptedException {
        this.locks = locks;
        subscription = locks.messages().orElseThrow().listen(heard::add);
        send("hello");
    }

    /** Sends {@code text} until it comes back, since a node that is not yet connected loses it. */
    void send(String text) throws InterruptedException {
        for (int i = 0; i < TIMEOUT_SECONDS; i++) {
            locks.messages().orElseThrow().send(text);
            if (hears(text, 1)) {
                return;
            }
        }
        throw new AssertionError(locks + " does not carry the text \"" + text + "\".");
    }

    void assertTextArrives() throws InterruptedException {
        assertThat(hears(TEXT, TIMEOUT_SECONDS))
                .as("the text of an earlier version arrives")
                .isTrue();
    }

    private boolean hears(String text, long seconds) throws InterruptedException {
        String next;
        do {
            next = heard.poll(seconds, TimeUnit.SECONDS);
        } while (next != null && !next.equals(text));
        return next != null;
    }

    /** Drains a node and pauses a key, which makes a note each. */
    void keepNotes() {
        keep(Request.drain("web-1"));
        keep(Request.pause("mail relay"));
    }

    private void keep(Request request) {
        Requester anna = new Requester(locks.messages().orElseThrow(), locks.notes(), "anna", "", Duration.ZERO);
        Awaitility.await("the lock service keeps a note")
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .ignoreExceptions() // while the node connects again after a pause
                .until(() ->
                        anna.change(request.force(), DirectorySnapshot.NONE).lasting());
    }

    /** Gives the notes of {@link #keepNotes} a fixed time, and removes their stamps, which 0.2.0 ignores. */
    static String withFixedTime(String line) {
        return line.replaceFirst(" \\d{13} lasting ", " " + SINCE + " lasting ")
                .replaceFirst(";stamp 0 \\d+ [-0-9a-f]{36}", "");
    }

    /** Asserts that {@code locks} finds the notes of {@link #keepNotes}, with their fixed time. */
    static void assertNotesAreRead(Locks locks) throws Exception {
        CompletableFuture<Map<String, String>> notes = new CompletableFuture<>();
        Subscription listening = locks.notes().orElseThrow().listen(notes::complete);
        try {
            Instant since = Instant.ofEpochMilli(SINCE);
            assertThat(StatusReader.standstillsIn(notes.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)))
                    .containsExactlyInAnyOrder(
                            new Standstill(Kind.NODE, "web-1", "anna", since, true),
                            new Standstill(Kind.KEY, "mail relay", "anna", since, true));
        } finally {
            listening.close();
        }
    }

    @Override
    public void close() {
        subscription.close();
    }
}
