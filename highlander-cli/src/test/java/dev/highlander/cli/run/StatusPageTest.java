package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.cli.log.JsonLine;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class StatusPageTest {
    private static final Instant BEGIN = Instant.parse("2026-01-02T03:04:05.678901Z");

    private final ManualTime time = ManualTime.create();
    private final FakeLocks locks = FakeLocks.withLease(time, Lease.of(Duration.ofSeconds(2)));
    private final StatusPage page = page(locks);

    private static StatusPage page(Locks locks) {
        return new StatusPage(new StatusPage.Facts("job \"x\"", "default", "./relay.sh"), locks);
    }

    private void change(State from, State to) {
        page.changed(new Transition(
                Key.of("job"),
                "job",
                "node-a",
                from,
                to,
                Reason.STARTED,
                OptionalLong.of(42),
                BEGIN.plusSeconds(9),
                Optional.empty()));
    }

    private static JsonNode read(Map<String, ?> fields) {
        String json = JsonLine.of(fields);
        assertThat(json.lines()).hasSize(1);
        return JsonMapper.shared().readTree(json);
    }

    @Test
    void a_standby_has_every_field() {

        assertThat(JsonLine.of(page.state()))
                .isEqualTo("{\"key\":\"job \\\"x\\\"\",\"namespace\":\"default\",\"node\":\""
                        + locks.node().name() + "\","
                        + "\"command\":\"./relay.sh\",\"state\":\"STANDBY\",\"since\":\"" + time.instant() + "\","
                        + "\"ready\":false,\"token\":null,\"starts\":0,\"leaseMillis\":2000,\"standstill\":null,"
                        + "\"health\":{\"healthy\":true,\"complaint\":null,\"problems\":[]},"
                        + "\"lockService\":{\"phase\":\"READY\",\"problem\":null}}");
        assertThat(page.health()).containsEntry("healthy", true);
        assertThat(page.readiness()).containsEntry("ready", false);
    }

    @Test
    void the_term_is_shown_while_there_is_a_command() {
        change(State.SETTLING, State.STARTING);
        assertThat(read(page.state()).get("token").asLong()).isEqualTo(42);
        assertThat(read(page.readiness()).get("ready").asBoolean()).isFalse();

        change(State.STARTING, State.RUNNING);
        JsonNode running = read(page.state());
        assertThat(running.get("state").asString()).isEqualTo("RUNNING");
        assertThat(running.get("since").asString()).isEqualTo("2026-01-02T03:04:14.678Z");
        assertThat(running.get("starts").asLong()).isEqualTo(1);
        assertThat(read(page.readiness()).get("ready").asBoolean()).isTrue();

        change(State.STOPPING, State.STANDBY);
        assertThat(read(page.state()).get("token").isNull()).isTrue();
        assertThat(page.readiness()).containsEntry("ready", false);
    }

    @Test
    void what_stands_in_the_way_is_shown_and_makes_it_unwell_after_three_leases() {
        locks.condition(Condition.connecting(new Problem("UNREACHABLE", "Nobody there.", "Start it.")));
        time.advance(Duration.ofSeconds(5));
        assertThat(page.health()).containsEntry("healthy", true);

        time.advance(Duration.ofSeconds(2));
        assertThat(page.health()).containsEntry("healthy", false);
        assertThat(read(page.health()).get("complaint").asString()).contains("7 s");
        JsonNode service = read(page.state()).get("lockService");
        assertThat(service.get("phase").asString()).isEqualTo("CONNECTING");
        assertThat(service.get("problem").get("code").asString()).isEqualTo("UNREACHABLE");
        assertThat(service.get("problem").get("remedy").asString()).isEqualTo("Start it.");
    }

    @Test
    void every_warning_is_listed_and_none_makes_it_unwell() {
        List<Problem> both = List.of(new Problem("ONE", "", ""), new Problem("TWO", "", ""));
        InvocationHandler warns =
                (proxy, method, args) -> method.getName().equals("problems") ? both : method.invoke(locks, args);
        Locks warned = (Locks) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Locks.class}, warns);

        JsonNode health = read(page(warned).state()).get("health");

        assertThat(health.get("healthy").asBoolean()).isTrue();
        assertThat(health.get("problems").toString()).contains("[ONE]", "[TWO]");
    }

    @Test
    void lock_files_have_no_lease() {
        assertThat(read(page(FakeLocks.withoutLease(time)).state())
                        .get("leaseMillis")
                        .isNull())
                .isTrue();
    }
}
