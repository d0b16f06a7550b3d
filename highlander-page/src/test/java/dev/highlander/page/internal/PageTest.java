package dev.highlander.page.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.access.LeasedDirectory;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.page.internal.Page.Reply;
import dev.highlander.page.internal.Picture.Permit;
import dev.highlander.page.internal.Picture.Site;
import dev.highlander.spi.Access;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class PageTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration NEVER = Duration.ofDays(1);
    private static final String ODD = "\"\\\n\u001b[31m</script> \ud83d\ude00";

    private final AtomicInteger readings = new AtomicInteger();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger glances = new AtomicInteger();
    private final AtomicInteger accesses = new AtomicInteger();
    private final AtomicInteger closedAccesses = new AtomicInteger();
    private final List<Page> pages = new ArrayList<>();
    private final List<Thread> readers = new CopyOnWriteArrayList<>();
    private volatile Optional<RuntimeException> failure = Optional.empty();
    private volatile boolean isStore;

    private static final class NoJobs implements JobRecords {
        @Override
        public Optional<Problem> absence() {
            return Optional.empty();
        }

        @Override
        public Map<String, String> read(Collection<String> ids) {
            return Map.of();
        }

        @Override
        public Map<String, String> readAll() {
            return Map.of();
        }

        @Override
        public boolean replace(String id, String expected, String text) {
            return false;
        }
    }

    private final class Counted implements Source {
        @Override
        public Access open() {
            accesses.incrementAndGet();
            return new Access() {
                @Override
                public KeyDirectory keys() {
                    return isStore ? new OfStore() : Counted.this::read;
                }

                @Override
                public <T> T withJobRecords(Function<JobRecords, T> work) throws InterruptedException {
                    return isStore ? work.apply(new NoJobs()) : Access.super.withJobRecords(work);
                }

                @Override
                public void close() {
                    closedAccesses.incrementAndGet();
                }
            };
        }

        private final class OfStore implements KeyDirectory, LeasedDirectory {
            @Override
            public List<Entry> read() {
                return Counted.this.read();
            }

            @Override
            public List<Entry> glance() {
                glances.incrementAndGet();
                return List.of();
            }

            @Override
            public boolean isRollCallCostly() {
                return true;
            }

            @Override
            public List<Duration> leases() {
                return List.of();
            }

            @Override
            public Optional<List<LastTerm>> lastTerms() {
                return Optional.empty();
            }
        }

        private List<Entry> read() {
            readers.add(Thread.currentThread());
            readings.incrementAndGet();
            fail();
            Holder holder = new Holder("a", Optional.of(ODD), OptionalLong.of(Long.MAX_VALUE), Optional.empty());
            return List.of(Entry.held(Key.of("relay"), holder));
        }

        @Override
        public Receipt request(Request request) {
            fail();
            requests.add(request.toString());
            Receipt.Outcome outcome = request.name().equals("relay") ? Receipt.Outcome.DONE : Receipt.Outcome.LATE;
            return new Receipt(outcome, "The answer.", List.of(), List.of(), List.of(), List.of(), false);
        }

        @Override
        public Optional<LastOutput> output(Key key, String job) {
            return Optional.of(
                    new LastOutput("a", 1, Instant.EPOCH, Instant.EPOCH, ODD.getBytes(StandardCharsets.UTF_8), false));
        }

        @Override
        public Optional<Locks> own() {
            return Optional.empty();
        }

        private void fail() {
            failure.ifPresent(thrown -> {
                throw thrown;
            });
        }
    }

    private Page page(Permit permit, Duration pause, Duration linger) {
        Page page = new Page(
                new Counted(),
                new Site("default", "a test", permit, "Switch it on.", permit, "Switch it on."),
                new Watch.Pace(pause, isStore ? NEVER : pause, linger));
        pages.add(page);
        return page;
    }

    @AfterEach
    void close() {
        pages.forEach(Page::close);
        await().atMost(TIMEOUT).until(() -> readers.stream().noneMatch(Thread::isAlive));
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(accesses)
                    .as("one for each thread")
                    .hasValue(Set.copyOf(readers).size());
            assertThat(closedAccesses).hasValue(accesses.get());
        });
    }

    private static JsonNode json(Reply reply) {
        return new JsonMapper().readTree(reply.body());
    }

    private static JsonNode state(Page page) {
        return json(page.state(Optional.empty(), Optional.empty()).join());
    }

    @Test
    void nothing_is_read_without_a_viewer_and_twenty_viewers_share_one_reading() {
        Page page = page(Permit.ON, NEVER, NEVER);
        assertThat(readings).hasValue(0);

        List<CompletableFuture<Reply>> replies = IntStream.range(0, 20)
                .parallel()
                .mapToObj(viewer -> page.state(Optional.of("relay").filter(key -> viewer % 2 == 0), Optional.empty()))
                .toList();

        assertThat(replies)
                .allSatisfy(
                        reply -> assertThat(json(reply.join()).at("/keys/0/key").asString())
                                .isEqualTo("relay"));
        assertThat(readings).hasValue(1);
    }

    @Test
    void the_readings_end_after_the_last_viewer_and_the_next_one_gets_a_new_picture() {
        Page page = page(Permit.ON, Duration.ofMillis(10), Duration.ofMillis(50));
        state(page);
        await().atMost(TIMEOUT).until(() -> readers.stream().noneMatch(Thread::isAlive));
        Instant later = Instant.now().truncatedTo(ChronoUnit.MILLIS);

        assertThat(Instant.parse(state(page).at("/at").asString())).isAfterOrEqualTo(later);
    }

    @Test
    void an_outage_or_a_bug_is_shown_and_ends_no_reading() {
        Page page = page(Permit.ON, Duration.ofMillis(10), NEVER);
        state(page);

        failure = Optional.of(new LocksUnavailableException("The server is down.", null));
        JsonNode down = await().atMost(TIMEOUT).until(() -> state(page), state -> state.has("error"));
        assertThat(down.at("/error").asString()).isEqualTo("The server is down.");
        assertThat(down.at("/keys/0/key").asString()).isEqualTo("relay");
        assertThat(page.request("pause", "relay", null, null).status()).isEqualTo(503);

        failure = Optional.of(new IllegalStateException("a secret"));
        JsonNode bug = await().atMost(TIMEOUT)
                .until(() -> state(page), state -> state.toString().contains("IllegalStateException"));
        assertThat(bug.toString()).doesNotContain("a secret");

        failure = Optional.empty();
        await().atMost(TIMEOUT).until(() -> !state(page).has("error"));
    }

    @Test
    void texts_and_large_tokens_arrive_unchanged() {
        Page page = page(Permit.ON, NEVER, NEVER);

        assertThat(state(page).at("/keys/0/holder/address").asString()).isEqualTo(ODD);
        assertThat(state(page).at("/keys/0/holder/token").stringValue()).isEqualTo("9223372036854775807");
        assertThat(json(page.output("relay", null)).at("/failure/text").asString())
                .isEqualTo(ODD);
        assertThat(json(page.output("relay", null)).at("/text").asString()).isEqualTo(ODD);
    }

    @Test
    void a_request_gets_its_receipt_and_a_new_reading() {
        Page page = page(Permit.ON, NEVER, NEVER);
        state(page);

        assertThat(page.request("move", "relay", "b", null).status()).isEqualTo(200);
        page.request("stop", "billing", null, "invoices");
        page.request("acknowledge", "billing", null, "invoices");
        Reply late = page.request("drain", "b", null, null);

        assertThat(late.status()).isEqualTo(409);
        assertThat(json(late).at("/outcome").asString()).isEqualTo("late");
        assertThat(requests)
                .containsExactly(
                        "move relay --to b",
                        "stop billing --job invoices",
                        "acknowledge billing --job invoices",
                        "drain b");
        await().atMost(TIMEOUT).until(() -> readings.get() > 1);
    }

    @Test
    void on_a_store_that_does_not_change_the_picture_stays_current_and_only_a_request_brings_new_readings() {
        isStore = true;
        Page page = page(Permit.ON, Duration.ofMillis(10), NEVER);
        JsonNode first = state(page).at("/at");
        int atStart = 4; // no node answers here, and the first incomplete reading is repeated
        await().atMost(TIMEOUT).until(() -> readings.get() >= atStart);
        int before = glances.get();

        await().atMost(TIMEOUT).until(() -> glances.get() > before + 5 || readings.get() > atStart);
        assertThat(readings).hasValue(atStart);
        assertThat(state(page).at("/at")).isNotEqualTo(first);

        page.request("start", "relay", null, null);
        await().atMost(TIMEOUT).until(() -> readings.get() > atStart);
    }

    @Test
    void a_wrong_or_forbidden_request_is_not_sent() {
        Page page = page(Permit.ON, NEVER, NEVER);
        Page readOnly = page(Permit.OFF, NEVER, NEVER);

        assertThat(List.of(
                        page.request("halt", "relay", null, null),
                        page.request("move", "relay", null, null),
                        page.request("pause", " ", null, null),
                        page.request("pause", "relay", null, "one job"),
                        page.request("start", "relay", "b", null)))
                .extracting(Reply::status)
                .containsOnly(400);
        assertThat(readOnly.request("pause", "relay", null, null).status()).isEqualTo(403);
        assertThat(readOnly.request("stop", "relay", null, null).status()).isEqualTo(403);
        assertThat(readOnly.request("acknowledge", "relay", null, null).status())
                .isEqualTo(403);
        assertThat(readOnly.output("relay", null).status()).isEqualTo(403);
        assertThat(requests).isEmpty();
    }
}
