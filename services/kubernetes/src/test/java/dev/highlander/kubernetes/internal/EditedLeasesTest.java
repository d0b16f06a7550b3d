package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.embedded.KubernetesServer.Tenant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator deletes or edits Leases while a child runs. The next copy has a greater token, and never runs beside the first. */
class EditedLeasesTest extends Scene {
    private static final String UNLABEL = "{\"metadata\":{\"labels\":null}}";

    private final Tenant tenant = server.newTenant();
    private Start first;
    private String key;
    private String run;

    @BeforeEach
    void startHolderAndStandby() throws InterruptedException {
        node("a", tenant.url());
        first = nextStart();
        key = pathOf(tenant, "highlander-key-");
        String id = leases(tenant, "highlander-key-").get(0).text("metadata", "annotations", "highlander.dev/run");
        run = pathOf(tenant, "highlander-run-" + id);
        Highlander standby = node("b", tenant.url());
        awaitHealth(standby);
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
    void a_deleted_key_is_taken_only_after_the_settle() throws InterruptedException {
        assertThat(untilRestart("DELETE", key, "")).isGreaterThan(LEASE.settle());
    }

    @Test
    void all_leases_may_be_deleted_at_once() throws InterruptedException {
        assertThat(untilRestart("DELETE", tenant.leases(), "")).isGreaterThan(LEASE.settle());
    }

    @Test
    void a_key_that_was_freed_by_hand_is_taken_only_after_the_settle() throws InterruptedException {
        String freed =
                "{\"metadata\":{\"annotations\":{\"highlander.dev/run\":null}},\"spec\":{\"holderIdentity\":\"\"}}";
        assertThat(untilRestart("PATCH", key, freed)).isGreaterThan(LEASE.settle());
    }

    @Test
    void a_key_without_any_content_is_taken_again() throws InterruptedException {
        assertThat(untilRestart("PATCH", key, "{\"metadata\":{\"annotations\":null},\"spec\":null}"))
                .isGreaterThan(LEASE.settle());
    }

    @Test
    void a_key_gets_its_label_back() throws InterruptedException {
        untilRestart("PATCH", key, UNLABEL);

        assertThat(leases(tenant, "highlander-key-").get(0).text("metadata", "labels", Leases.SHELF))
                .isEqualTo("locks");
    }

    @Test
    void a_run_without_its_label_ends() throws InterruptedException {
        untilRestart("PATCH", run, UNLABEL);
    }
}
