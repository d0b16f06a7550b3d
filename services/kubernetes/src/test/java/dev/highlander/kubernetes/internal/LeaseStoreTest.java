package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.KubernetesProxy;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.embedded.Ports;
import dev.highlander.internal.shared.WriteProbe;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The cases that only Leases have, on the real server. */
class LeaseStoreTest extends Scene {
    private static final String SHELF = "shelf";

    private final Tenant tenant = server.newTenant();
    private final Store store = storeOf(tenant);
    private final Item first = store.create(SHELF, "record", content(1)).orElseThrow();

    private Store storeOf(Tenant user) {
        return closing(new LeaseStore(
                new ApiServerConfig(
                        server.address(),
                        user.namespace(),
                        Optional.of(user.tokenFile()),
                        Optional.of(server.caFile())),
                TIMEOUT));
    }

    @Test
    void a_probe_leaves_no_lease_and_finds_a_webhook_that_is_down_but_not_its_own_lack_of_rights() {
        WriteProbe probe = (WriteProbe) store;
        assertThat(probe.writeRefusal()).isEmpty();
        assertThat(store.list(Store.LOCKS)).isEmpty();
        assertThat(((WriteProbe) storeOf(server.newTenant(List.of("list")))).writeRefusal())
                .isEmpty();

        server.create("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", """
                {"metadata":{"name":"%s"},"webhooks":[{"name":"check.policy.example","admissionReviewVersions":["v1"],
                 "sideEffects":"None","clientConfig":{"url":"https://127.0.0.1:%s/"},
                 "namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"%s"}},
                 "rules":[{"apiGroups":["coordination.k8s.io"],"apiVersions":["v1"],
                           "operations":["CREATE","UPDATE"],"resources":["leases"]}]}]}
                """.formatted(
                        tenant.namespace(), Ports.take(), tenant.namespace()));

        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(probe.writeRefusal()).get().asString().contains("check.policy.example"));
    }

    private static Content content(long written) {
        return new Content("holder", 5, written, 3, Map.of("text", "\"quoted\" \\ ä 😀\n\u2028<&>"));
    }

    /** A restore of etcd lets the server use a resourceVersion again. */
    @Test
    void the_present_resource_version_with_another_spec_or_birth_is_a_conflict() {
        String otherSpec = first.version().replace("00.000001Z", "00.000009Z");
        assertThat(otherSpec).isNotEqualTo(first.version());

        assertThat(store.replace(SHELF, new Item("record", first.birth(), otherSpec, content(9)), content(2)))
                .isEmpty();
        assertThat(store.replace(SHELF, new Item("record", "other", first.version(), content(1)), content(2)))
                .isEmpty();
    }

    @Test
    void a_replacement_keeps_the_fields_of_others_and_restores_the_label() {
        administer("PATCH", tenant.leases() + "/record", """
                {"metadata":{"labels":{"team":"mail","highlander.dev/shelf":null},"annotations":{"note":"keep"}},"spec":{"leaseTransitions":4}}
                """);
        Content bare = new Content("", 1, 2, 1, Map.of());

        Item replaced = store.replace(SHELF, store.read(SHELF, "record").orElseThrow(), bare)
                .orElseThrow();

        assertThat(replaced.content()).isEqualTo(bare);
        assertThat(store.list(SHELF)).containsExactly(replaced);
        assertThat(leases(tenant, "record").get(0).toString())
                .contains("\"team\":\"mail\"", "\"note\":\"keep\"", "\"leaseTransitions\":4");
    }

    @Test
    void only_a_heartbeat_loses_the_list_of_who_wrote_which_field() {
        Item life = store.create(SHELF, "highlander-run-1", content(1)).orElseThrow();
        for (int written = 2; written <= 3; written++) {
            life = store.replace(SHELF, life, content(written)).orElseThrow();

            assertThat(life.content()).isEqualTo(content(written));
            assertThat(leases(tenant, life.name()).get(0).at("metadata").fields())
                    .doesNotContainKey("managedFields");
        }

        assertThat(store.replace(SHELF, first, content(2))).isPresent();
        assertThat(leases(tenant, "record").get(0).at("metadata").fields()).containsKey("managedFields");
    }

    @Test
    void an_invalid_value_is_not_taken_for_a_conflict() {
        assertThatThrownBy(() -> store.replace(SHELF, first, new Content("", 1, 2, -1, Map.of())))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("leaseDurationSeconds");
    }

    /** The proxy lets the real server answer with pages of one Lease. */
    @Test
    void a_list_is_read_page_by_page() {
        Item second = store.create(SHELF, "second", content(2)).orElseThrow();
        KubernetesProxy proxy = proxy();
        proxy.answer(request ->
                Optional.of(server.request("GET", request.path().replaceFirst("limit=\\d+", "limit=1"), "")));
        String address = proxy.url(tenant).replaceAll("^kubernetes:|\\?.*", "");
        Store paged = closing(new LeaseStore(
                new ApiServerConfig(address, tenant.namespace(), Optional.empty(), Optional.empty()), TIMEOUT));

        assertThat(paged.list(SHELF)).containsExactly(first, second);
        assertThat(proxy.requests()).hasSizeGreaterThan(1);
    }
}
