package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.lock.Key;
import dev.highlander.supervisor.ChildSpec;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Nodes of two versions that disagree on a name or a label run two copies. Never change the values in this test. */
class StoredFormatTest extends Scene {
    private final Tenant tenant = server.newTenant();

    @Test
    void the_names_of_leases_stay() {
        Highlander node = connect("a", tenant.url());
        List<Key> keys = List.of(
                Key.of("relay"),
                Key.of("Mail Relay/EU-1"),
                Key.of("x".repeat(50)),
                Key.of("日本"),
                Key.number(-7),
                Key.pair(1, 2));
        for (int i = 0; i < keys.size(); i++) {
            var _ = node.start(keys.get(i), ChildSpec.task("child-" + i, () -> new CountDownLatch(1).await()));
        }

        List<Json> leases = await().until(() -> leases(tenant, "highlander-key-"), all -> all.size() == keys.size());

        assertThat(leases)
                .extracting(lease -> lease.text("metadata", "name"))
                .containsExactlyInAnyOrder(
                        "highlander-key-relay-46f094f07d035410935039e37ead7d1c",
                        "highlander-key-mailrelayeu1-d345be8f67599a1a261c0dc364220a92",
                        "highlander-key-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-e38e9d5820397b43f4da9c2e3923107f",
                        "highlander-key-3e274937b9cc641620e5b08b1ccfea74",
                        "highlander-key-7-4a044b57dafbf89d113941af69a0b622",
                        "highlander-key-12-a3e11db95314bb8071a48d076aca3b7b");
    }

    @Test
    void kubectl_shows_the_holder_and_the_fields_stay() throws InterruptedException {
        need("kubectl");
        Highlander node = node("web-1", tenant.url());
        long token = nextStart().token();

        assertThat(server.kubectl("get", "lease", "-n", tenant.namespace()))
                .containsPattern(
                        "highlander-key-relay-[0-9a-f]{32} +web-1_([0-9a-f]{32}) .*\nhighlander-run-\\1 +web-1_\\1 ");
        Json key = leases(tenant, "highlander-key-").get(0);
        assertThat(key.at("metadata", "labels")).hasToString("{\"highlander.dev/shelf\":\"locks\"}");
        assertThat(key.at("metadata").fields()).doesNotContainKey("ownerReferences");
        assertThat(key.at("metadata", "annotations").fields())
                .containsKeys("highlander.dev/run", "highlander.dev/lease", "highlander.dev/seal");
        assertThat(key.text("metadata", "annotations", "highlander.dev/key")).isEqualTo(KEY);
        assertThat(key.text("metadata", "annotations", "highlander.dev/token")).isEqualTo(Long.toString(token));
        assertThat(key.number("spec", "leaseDurationSeconds")).isEqualTo(20);

        node.close();
        assertThat(leases(tenant, "highlander-key-").get(0).text("spec", "holderIdentity"))
                .isEmpty();
    }
}
