package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.embedded.KubernetesProxy;
import dev.highlander.embedded.KubernetesProxy.Request;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.KubernetesServer.Answer;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Lease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Each trouble with the API server is a condition with a remedy, and the node goes on when the trouble ends. */
class ConditionsTest extends Scene {
    private static final Answer TOO_MANY = new Answer(429, "Too many requests, please try again later.\n");

    private Tenant without(String verb) {
        return server.newTenant(KubernetesServer.VERBS.stream()
                .filter(each -> !each.equals(verb))
                .toList());
    }

    private void assertNamesAndOutlasts(String verb, Tenant tenant, Highlander node) {
        assertThat(awaitProblem(node, "FORBIDDEN").problem().orElseThrow().toString())
                .contains("system:serviceaccount:" + tenant.namespace() + ":app")
                .contains(verb + " leases")
                .contains("highlander schema");
        server.grant(tenant, "coordination.k8s.io", "leases", List.of(verb));
        awaitHealth(node);
    }

    private void assertNothingStartsWithout(String verb) throws InterruptedException {
        Tenant tenant = without(verb);
        assertNamesAndOutlasts(verb, tenant, node("a", tenant.url()));
        nextStart();
    }

    @Test
    void the_missing_right_to_list_is_named() throws InterruptedException {
        assertNothingStartsWithout("list");
    }

    @Test
    void the_missing_right_to_create_is_named() throws InterruptedException {
        assertNothingStartsWithout("create");
    }

    @Test
    void the_missing_right_to_patch_is_named_before_a_lease_is_created() throws InterruptedException {
        Tenant tenant = without("patch");
        Highlander node = node("a", tenant.url());

        assertThat(awaitProblem(node, "FORBIDDEN").phase()).isEqualTo(Phase.REFUSED);
        assertThat(leases(tenant, "highlander-")).isEmpty();
        assertNamesAndOutlasts("patch", tenant, node);
        nextStart();
    }

    @Test
    void a_server_that_has_not_read_its_roles_is_waited_for() {
        KubernetesProxy proxy = proxy();
        proxy.answer(request ->
                Optional.of(new Answer(403, "{\"kind\":\"Status\",\"message\":\"User app cannot list leases\"}")));

        assertThat(awaitProblem(connect("a", proxy.url(server.newTenant())), "FORBIDDEN")
                        .phase())
                .isEqualTo(Phase.CONNECTING);
    }

    @Test
    void a_throttled_list_waits_as_the_server_asks() {
        KubernetesProxy proxy = proxy();
        proxy.answer(request -> Optional.of(TOO_MANY));
        connect("a", proxy.url(server.newTenant()), Lease.of(Duration.ofMinutes(2)));

        List<Request> tries = await().until(proxy::requests, all -> all.size() > 1);

        assertThat(tries.get(1).at() - tries.get(0).at()).isGreaterThan(10_000_000_000L);
    }

    @Test
    void a_node_without_the_right_to_watch_runs_its_child_and_warns() throws InterruptedException {
        Tenant tenant = without("watch");
        Highlander node = node("a", tenant.url());
        nextStart();
        assertNamesAndOutlasts("watch", tenant, node);
    }

    @Test
    void the_missing_right_to_delete_is_named_when_a_node_cleans_up() {
        Tenant tenant = without("delete");
        try (Highlander gone = connect("gone", tenant.url())) {
            awaitHealth(gone);
        }
        assertNamesAndOutlasts("delete", tenant, connect("a", tenant.url()));
        await().until(() -> leases(tenant, "highlander-run-").size() == 1);
    }

    @Test
    void a_missing_namespace_is_named_until_it_exists() {
        Tenant tenant = server.newTenant();
        String missing = tenant.namespace() + "-later";
        // Only an account with rights in all namespaces learns that one is missing.
        server.create(
                "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", """
                {"metadata":{"name":"%s"},"roleRef":{"kind":"ClusterRole","name":"cluster-admin"},
                 "subjects":[{"kind":"ServiceAccount","name":"app","namespace":"%s"}]}
                """.formatted(missing, tenant.namespace()));
        Highlander node = connect("a", tenant.url().replace("namespace=" + tenant.namespace(), "namespace=" + missing));

        Condition refused = awaitProblem(node, "NO_NAMESPACE");
        assertThat(refused.phase()).isEqualTo(Phase.REFUSED);
        assertThat(refused.problem().orElseThrow().toString()).contains(missing, "kubernetes-namespace");

        server.create("/api/v1/namespaces", "{\"metadata\":{\"name\":\"" + missing + "\"}}");
        awaitHealth(node);
    }

    @Test
    void a_namespace_that_is_being_deleted_is_named() {
        Tenant tenant = server.newTenant();
        administer("DELETE", "/api/v1/namespaces/" + tenant.namespace(), "");
        await().until(() -> server.request("POST", tenant.leases() + "?dryRun=All", "{\"metadata\":{\"name\":\"any\"}}")
                        .status()
                == 403);

        assertThat(awaitProblem(connect("a", tenant.url()), "NO_NAMESPACE").phase())
                .isEqualTo(Phase.REFUSED);
    }

    @Test
    void a_refused_token_is_named_but_not_shown_and_its_successor_is_found() throws IOException {
        Tenant tenant = server.newTenant();
        Files.writeString(tenant.tokenFile(), "expired-s3cret");
        Highlander node = connect("a", tenant.url());

        Condition refused = awaitProblem(node, "UNAUTHORIZED");
        assertThat(refused.phase()).isEqualTo(Phase.REFUSED);
        assertThat(refused.toString()).contains(tenant.tokenFile().toString()).doesNotContain("s3cret");

        Files.delete(tenant.tokenFile());
        awaitProblem(node, "CREDENTIALS");

        rotate(tenant, server.newToken(tenant));
        awaitHealth(node);
    }

    @Test
    void a_child_outlasts_the_end_of_the_token_that_it_began_with() throws Exception {
        Tenant tenant = server.newTenant();
        String namespace = "/api/v1/namespaces/" + tenant.namespace();
        String lasting = Files.readString(tenant.tokenFile());
        server.create(namespace + "/secrets", "{\"metadata\":{\"name\":\"anchor\"}}");
        String issued = server.create(
                namespace + "/serviceaccounts/app/token",
                "{\"spec\":{\"boundObjectRef\":{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"name\":\"anchor\"}}}");
        String first = Json.parse(issued).text("status", "token");
        rotate(tenant, first);
        Highlander node = node("a", tenant.url());
        nextStart();

        rotate(tenant, lasting);
        administer("DELETE", namespace + "/secrets/anchor", "");

        // The server remembers a valid token for some seconds.
        String review = "{\"spec\":{\"token\":\"" + first + "\"}}";
        await().until(() -> server.create("/apis/authentication.k8s.io/v1/tokenreviews", review)
                .contains("invalidated"));
        awaitChecks(node, 3);
        assertThat(starts).isEmpty();
        assertThat(running).hasValue(1);
    }

    private static void rotate(Tenant tenant, String token) throws IOException {
        Path next = Files.writeString(tenant.account().resolve("next"), token);
        Files.move(next, tenant.tokenFile(), StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void a_certificate_of_an_unknown_authority_is_refused() {
        Highlander node = connect("a", server.newTenant().url().replaceFirst("&ca-file=.*", ""));

        assertThat(awaitProblem(node, "UNTRUSTED").problem().orElseThrow().remedy())
                .contains("ca-file");
    }

    @Test
    void a_throttled_take_waits_as_the_server_asks() throws InterruptedException {
        KubernetesProxy proxy = proxy();
        proxy.answer(request -> Optional.of(TOO_MANY).filter(any -> isForKey(request)));
        Highlander node = node("a", proxy.url(server.newTenant()));

        assertThat(awaitProblem(node, "THROTTLED").problem().orElseThrow().remedy())
                .contains("FlowSchema");
        List<Request> tries = await().until(
                        () -> proxy.requests().stream()
                                .filter(ConditionsTest::isForKey)
                                .toList(),
                        all -> all.size() > 1);
        assertThat(tries.get(1).at() - tries.get(0).at()).isGreaterThan(10_000_000_000L);

        proxy.answer(request -> Optional.empty());
        nextStart();
        awaitHealth(node);
    }

    private static boolean isForKey(Request request) {
        return request.isWrite() && (request.path() + request.body()).contains("highlander-key-");
    }

    /** A heartbeat that obeyed the pause of ten seconds would come too late. */
    @Test
    void a_child_outlasts_a_throttled_heartbeat() throws InterruptedException {
        KubernetesProxy proxy = proxy();
        Highlander node = node("a", proxy.url(server.newTenant()));
        nextStart();

        AtomicBoolean throttled = new AtomicBoolean();
        proxy.answer(request -> Optional.of(TOO_MANY).filter(any -> request.isWrite() && !throttled.getAndSet(true)));
        awaitChecks(node, 3);

        assertThat(throttled).isTrue();
        assertThat(starts).isEmpty();
        assertThat(running).hasValue(1);
    }

    @Test
    void a_child_outlasts_silent_watches_and_the_node_warns_of_them() throws InterruptedException {
        KubernetesProxy proxy = proxy();
        Highlander node = node("a", proxy.url(server.newTenant()));
        nextStart();

        proxy.silenceWatches(true);
        assertThat(awaitProblem(node, "SILENT_WATCH").phase()).isEqualTo(Phase.READY);
        proxy.silenceWatches(false);
        awaitHealth(node);

        assertThat(starts).isEmpty();
        assertThat(running).hasValue(1);
    }

    /** The server sends this event with the status 200. A real one needs a history of more than a minute. */
    @Test
    void a_watch_from_an_outdated_version_is_followed_by_a_new_list() throws InterruptedException {
        KubernetesProxy proxy = proxy();
        Answer expired = new Answer(200, """
                {"type":"ERROR","object":{"kind":"Status","metadata":{},"status":"Failure","reason":"Expired","code":410}}
                """);
        proxy.answer(request -> Optional.of(expired).filter(any -> request.isWatch()));
        Highlander node = node("a", proxy.url(server.newTenant()));

        nextStart();
        awaitProblem(node, "SILENT_WATCH");
        proxy.answer(request -> Optional.empty());
        awaitHealth(node);
    }

    @Test
    void the_page_of_another_server_is_not_an_empty_list() {
        KubernetesProxy proxy = proxy();
        proxy.answer(request -> Optional.of(new Answer(200, "<html>Please log in</html>")));

        assertThat(awaitProblem(connect("a", proxy.url(server.newTenant())), "NOT_KUBERNETES")
                        .phase())
                .isEqualTo(Phase.REFUSED);
        assertThat(proxy.requests()).noneMatch(Request::isWrite);
    }

    /** The server denies with 422, as it does for a conflict. */
    @Test
    void a_denial_by_an_admission_policy_is_not_taken_for_a_conflict() {
        Tenant tenant = server.newTenant();
        String admission = "/apis/admissionregistration.k8s.io/v1/";
        server.create(admission + "validatingadmissionpolicies", """
                {"metadata":{"name":"%s"},"spec":{"matchConstraints":{"resourceRules":[
                  {"apiGroups":["coordination.k8s.io"],"apiVersions":["v1"],"operations":["UPDATE"],"resources":["leases"]}],
                  "namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"%s"}}},
                 "validations":[{"expression":"false","message":"Leases are frozen"}]}}
                """.formatted(tenant.namespace(), tenant.namespace()));
        server.create(
                admission + "validatingadmissionpolicybindings", """
                {"metadata":{"name":"%s"},"spec":{"policyName":"%s","validationActions":["Deny"]}}
                """.formatted(tenant.namespace(), tenant.namespace()));

        assertThat(awaitProblem(connect("a", tenant.url()), "REJECTED").toString())
                .contains("Leases are frozen");
    }
}
