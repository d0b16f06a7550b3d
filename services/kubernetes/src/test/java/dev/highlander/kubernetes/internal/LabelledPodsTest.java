package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.embedded.KubernetesProxy;
import dev.highlander.embedded.KubernetesServer.Answer;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.spi.PodLabel;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The label on real Pod objects. No kubelet runs them, so no test shows that a Service routes by it. */
class LabelledPodsTest extends Scene {
    private static final String LABEL = "example.com/runs=yes";
    private static final Key RELAY = Key.of(KEY);

    private final Tenant tenant = server.newTenant(List.of());
    private final String pods = "/api/v1/namespaces/" + tenant.namespace() + "/pods";

    @Test
    void a_pod_finds_its_server_and_changes_nothing_but_its_label() {
        allow("a");
        Map<String, String> environment = Map.of(
                "KUBERNETES_SERVICE_HOST", "127.0.0.1",
                "KUBERNETES_SERVICE_PORT", Integer.toString(server.port()),
                "HOSTNAME", "the-node",
                "POD_NAME", "a");
        PodLabel label = new LabelProvider(tenant.account()).of(LABEL, environment);

        succeeds(() -> label.set(RELAY, () -> true).isEmpty());
        assertThat(labelled()).containsExactly("a");
        succeeds(() -> label.remove(RELAY).isEmpty());

        assertThat(read("a").at("metadata", "labels").fields()).containsOnlyKeys("app");
    }

    @Test
    void a_singleton_has_the_label_while_it_runs_and_removes_that_of_a_killed_holder() {
        allow("a", "killed");
        set("killed", RELAY);

        Singleton singleton = run("a", tenant.url());
        await().until(this::labelled, List.of("a")::equals);
        singleton.close();

        assertThat(labelled()).isEmpty();
    }

    /** The annotation is stored data, so never change this sample. */
    @Test
    void a_label_whose_annotation_has_the_stored_format_is_removed() {
        allow("a", "killed");
        administer("PATCH", pods + "/killed", """
                {"metadata":{"labels":{"example.com/runs":"yes"},
                 "annotations":{"example.com.label.highlander.dev/runs":"set for mail-relay"}}}
                """);

        set("a", Key.of("mail-relay"));

        assertThat(labelled()).containsExactly("a");
    }

    @Test
    void a_restarted_container_removes_its_label_while_it_stands_by() {
        allow("a");
        set("a", RELAY);

        start(FakeLocks.withoutLease(Time.system()), "a", tenant.url());

        await().until(this::labelled, List::isEmpty);
    }

    @Test
    void a_missing_right_shows_with_its_remedy_until_it_is_granted() {
        createPod("a");
        Singleton singleton = run("a", tenant.url());

        Problem problem = await().until(
                        singleton::labelProblem,
                        found -> found.map(Problem::code).equals(Optional.of("LABEL_FORBIDDEN")))
                .orElseThrow();
        assertThat(problem.remedy()).contains("list", "patch", "pods", tenant.namespace());
        allow();

        await().until(this::labelled, List.of("a")::equals);
        await().until(singleton::labelProblem, Optional::isEmpty);
    }

    @Test
    void a_request_for_the_label_that_arrives_after_the_removal_has_no_effect() {
        allow("a");
        KubernetesProxy proxy = proxy();
        proxy.answer(request -> Optional.of(new Answer(504, "")).filter(timeout -> request.isWrite()));
        await().until(() -> label("a", proxy.url(tenant)).set(RELAY, () -> true).isPresent()
                && proxy.requests().stream().anyMatch(KubernetesProxy.Request::isWrite));
        KubernetesProxy.Request late = proxy.requests().stream()
                .filter(KubernetesProxy.Request::isWrite)
                .findFirst()
                .orElseThrow();

        succeeds(() -> label("a", tenant.url()).remove(RELAY).isEmpty());

        assertThat(server.request("PATCH", late.path(), late.body()).status()).isEqualTo(409);
        assertThat(labelled()).isEmpty();
    }

    @Test
    void a_deposed_holder_leaves_the_label_to_its_successor() {
        allow("deposed", "successor");
        set("successor", RELAY);

        succeeds(() -> label("deposed", tenant.url()).set(RELAY, () -> false).isEmpty());

        assertThat(labelled()).containsExactly("successor");
    }

    @Test
    void a_change_by_the_kubelet_between_reading_and_writing_is_no_problem() {
        allow("a");
        PodLabel label = label("a", tenant.url());

        succeeds(() -> {
            AtomicBoolean changed = new AtomicBoolean();
            BooleanSupplier afterReading = () -> {
                if (!changed.getAndSet(true)) {
                    administer("PATCH", pods + "/a/status", "{\"status\":{\"message\":\"" + System.nanoTime() + "\"}}");
                }
                return true;
            };
            return label.set(RELAY, afterReading).isEmpty();
        });

        assertThat(labelled()).containsExactly("a");
    }

    @Test
    void a_label_of_the_template_is_never_removed() {
        allow("a", "b");
        PodLabel label = PodLabel.of("app=relay", environment("a", tenant.url()));

        fails("LABEL_TAKEN", () -> label.remove(RELAY));
        fails("LABEL_TAKEN", () -> label.set(RELAY, () -> true));

        assertThat(List.of(read("a"), read("b")))
                .allMatch(pod -> pod.text("metadata", "labels", "app").equals("relay"));
    }

    @Test
    void the_same_label_of_another_key_stays() {
        allow("a", "other");
        set("other", Key.of("reports"));

        set("a", RELAY);

        assertThat(labelled()).containsExactly("a", "other");
        fails("LABEL_TAKEN", () -> label("other", tenant.url()).remove(RELAY));
    }

    @Test
    void a_host_name_that_is_not_a_pod_shows() {
        allow();

        fails("LABEL_NO_POD", () -> label("the-node", tenant.url()).remove(RELAY));
    }

    private void allow(String... names) {
        server.grant(tenant, "", "pods", List.of("list", "patch"));
        List.of(names).forEach(this::createPod);
    }

    private void createPod(String name) {
        server.create(pods, """
                {"metadata":{"name":"%s","labels":{"app":"relay"}},
                 "spec":{"serviceAccountName":"app","containers":[{"name":"relay","image":"relay"}]}}
                """.formatted(name));
    }

    private static Map<String, String> environment(String pod, String url) {
        return Map.of("POD_API_URL", url, "HOSTNAME", pod);
    }

    private static PodLabel label(String pod, String url) {
        return PodLabel.of(LABEL, environment(pod, url));
    }

    private void set(String pod, Key key) {
        PodLabel label = label(pod, tenant.url());
        succeeds(() -> label.set(key, () -> true).isEmpty());
    }

    /** Repeats the call, because a busy server may time out. */
    private static void succeeds(BooleanSupplier call) {
        await().until(call::getAsBoolean);
    }

    private static void fails(String code, Callable<Optional<Problem>> call) {
        await().until(call, found -> found.map(Problem::code).equals(Optional.of(code)));
    }

    /** The lease is long, so that a busy server removes the label before the release gives up. */
    private Singleton run(String pod, String url) {
        return start(FakeLocks.withLease(Time.system(), Lease.of(Lease.MAX)).automatic(), pod, url);
    }

    private Singleton start(FakeLocks locks, String pod, String url) {
        return closing(Highlander.with(closing(locks))
                .withoutShutdownHook()
                .podLabel(LABEL, environment(pod, url))
                .run(KEY, term -> new CountDownLatch(1).await()));
    }

    private Json read(String pod) {
        return Json.parse(server.request("GET", pods + "/" + pod, "").body());
    }

    /** The pods that a Service would select. */
    private List<String> labelled() {
        String selected =
                server.request("GET", pods + "?labelSelector=" + LABEL, "").body();
        return Json.parse(selected).at("items").elements().stream()
                .map(pod -> pod.text("metadata", "name"))
                .toList();
    }
}
