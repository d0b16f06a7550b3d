package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.lock.Lease;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** An operator deletes or edits Leases while a child runs. The child goes on, or the next copy follows it with a greater token. */
class EditedLeasesTest extends Scene {
    private static final String UNLABEL = "{\"metadata\":{\"labels\":null}}";

    private final Tenant tenant = server.newTenant();
    private Start first;

    private void start(String settings) throws InterruptedException {
        node("a", tenant.url() + settings);
        first = nextStart();
        awaitHealth(node("b", tenant.url()));
    }

    private String key() {
        return pathOf(tenant, "highlander-key-");
    }

    /** The id of the life that the key names; empty while it names none. */
    private String life() {
        return leases(tenant, "highlander-key-").stream()
                .map(key -> key.text("metadata", "annotations", "highlander.dev/run"))
                .findAny()
                .orElse("");
    }

    /** Returns the time from the change to the next start. */
    private long untilRestart(String method, String path, String json) throws InterruptedException {
        long before = System.nanoTime();
        administer(method, path, json);
        Start next = nextStart();
        assertThat(next.token()).isGreaterThan(first.token());
        return next.at() - before;
    }

    @Test
    void a_deleted_key_that_is_not_taken_back_is_taken_only_after_the_settle() throws InterruptedException {
        start("&stop-on-outage=true");
        assertThat(untilRestart("DELETE", key(), "")).isGreaterThan(LEASE.settle());
    }

    @Test
    void a_key_that_was_freed_by_hand_is_taken_only_after_the_settle() throws InterruptedException {
        start("");
        String freed =
                "{\"metadata\":{\"annotations\":{\"highlander.dev/run\":null}},\"spec\":{\"holderIdentity\":\"\"}}";
        assertThat(untilRestart("PATCH", key(), freed)).isGreaterThan(LEASE.settle());
    }

    @Test
    void a_key_without_any_content_is_taken_again() throws InterruptedException {
        start("");
        assertThat(untilRestart("PATCH", key(), "{\"metadata\":{\"annotations\":null},\"spec\":null}"))
                .isGreaterThan(LEASE.settle());
    }

    /** The long lease leaves a busy server time for the requests. */
    @Test
    void a_child_outlasts_leases_that_are_deleted_or_lose_their_label() throws InterruptedException {
        Highlander holder = node("a", tenant.url(), Lease.of(Duration.ofSeconds(40)));
        nextStart();

        administer("DELETE", key(), "");
        await().until(() -> !life().isEmpty());
        administer("PATCH", key(), UNLABEL);
        await().until(
                        () -> leases(tenant, "highlander-key-").get(0).text("metadata", "labels", Leases.SHELF),
                        "locks"::equals);
        awaitNewLifeAfter("PATCH", pathOf(tenant, "highlander-run-" + life()), UNLABEL);
        awaitNewLifeAfter("DELETE", tenant.leases(), "");

        awaitChecks(holder, 1);
        assertThat(running).hasValue(1);
        assertThat(starts).isEmpty();
    }

    private void awaitNewLifeAfter(String method, String path, String json) {
        String before = life();
        administer(method, path, json);
        await().until(this::life, life -> !life.isEmpty() && !life.equals(before));
    }
}
