package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Condition;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.net.URI;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LocatingASingletonTest extends NodesOfOneMachine {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static ChildSpec service() {
        return ChildSpec.service("relay", () -> () -> {});
    }

    private static Predicate<Location> runsOn(String node) {
        return where -> where.isRunning() && where.node().equals(Optional.of(node));
    }

    @Test
    void any_node_follows_a_singleton_through_a_handover() throws Exception {
        Highlander a = node("a");
        Highlander b = node("b");
        Singleton first = a.start(service());
        try (Locator relay = node("c").locate("relay")) {
            Location there = relay.await(runsOn("a"), TIMEOUT).orElseThrow();
            Term term = first.term().orElseThrow();
            assertThat(there.address()).contains(URI.create("http://a:8080"));
            assertThat(there.token()).hasValue(term.token());
            assertThat(there.since().orElseThrow()).isEqualTo(term.since().truncatedTo(ChronoUnit.MILLIS));

            BlockingQueue<Location> heard = new LinkedBlockingQueue<>();
            relay.listen(heard::add);
            Singleton second = b.start(service());
            first.close();

            assertThat(second.awaitRunning(TIMEOUT)).isTrue();
            assertThat(relay.await(runsOn("b"), TIMEOUT).flatMap(Location::address))
                    .contains(URI.create("http://b:8080"));
            Location last;
            do {
                last = heard.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } while (last != null && !runsOn("b").test(last));
            assertThat(last).isNotNull();
        }
    }

    @Test
    void a_child_can_publish_an_address_of_its_own_at_any_time() throws Exception {
        Highlander a = node("a");
        Singleton relay = a.run("relay", term -> {
            term.publish(URI.create("http://a:9090"));
            Thread.sleep(Long.MAX_VALUE);
        });
        try (Locator here = a.locate("relay");
                Locator elsewhere = node("b").locate("relay")) {
            for (Locator each : List.of(here, elsewhere)) {
                assertThat(each.await(
                                where -> where.address().equals(Optional.of(URI.create("http://a:9090"))), TIMEOUT))
                        .isPresent();
            }
            relay.term().orElseThrow().publish(URI.create("http://a:9091"));
            assertThat(elsewhere.await(
                            where -> where.address().equals(Optional.of(URI.create("http://a:9091"))), TIMEOUT))
                    .isPresent();
        }
    }

    /** No time passes, so the node that looks for the key asks once. */
    @Test
    void the_holder_tells_each_change_without_being_asked_again() throws Exception {
        try (ManualTime time = ManualTime.running();
                FakeLocks locks = FakeLocks.withoutLease(time).automatic();
                Singleton relay = Highlander.with(locks).withoutShutdownHook().start(service());
                Locator elsewhere = Highlander.with(locks).locate("relay")) {
            assertThat(elsewhere.await(runsOn("node"), TIMEOUT)).isPresent();

            relay.term().orElseThrow().publish(URI.create("http://a:9090"));
            assertThat(elsewhere.await(where -> where.address().isPresent(), TIMEOUT))
                    .isPresent();

            relay.stepDown(Duration.ofHours(1));
            assertThat(elsewhere.await(where -> where.isKnown() && where.node().isEmpty(), TIMEOUT))
                    .isPresent();
        }
    }

    @Test
    void a_node_finds_a_singleton_before_it_may_take_keys_itself() throws Exception {
        try (ManualTime time = ManualTime.running();
                FakeLocks locks = FakeLocks.withoutLease(time).automatic();
                Singleton relay = Highlander.with(locks).withoutShutdownHook().start(service())) {
            assertThat(relay.awaitRunning(TIMEOUT)).isTrue();
            locks.condition(Condition.connecting(
                    new Condition.Problem("FIRST_WAIT", "This node takes no key for 12.5 s.", "Wait.")));

            try (Locator elsewhere = Highlander.with(locks).locate("relay")) {
                assertThat(elsewhere.await(runsOn("node"), TIMEOUT)).isPresent();
            }
        }
    }

    @Test
    void a_key_that_nobody_has_is_known_to_be_free() throws Exception {
        try (Locator relay = node("a").locate("relay")) {
            assertThat(relay.await(Location::isKnown, TIMEOUT).orElseThrow().node())
                    .isEmpty();
        }
    }

    @Test
    void who_waits_at_a_locator_that_is_closed_gets_nothing() throws Exception {
        Locator relay = node("a").locate("relay");
        relay.close();
        relay.close();

        assertThat(relay.await(Location::isRunning, TIMEOUT)).isEmpty();
    }

    @Test
    void an_address_that_nobody_could_use_or_that_has_a_password_is_refused() {
        Highlander a = node("a");
        for (String wrong : List.of("a", "//a:80", "http://me:secret@a/", "http://a/" + "x".repeat(500))) {
            assertThatThrownBy(() -> a.address(URI.create(wrong)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("secret");
        }
    }
}
