package dev.highlander.kubernetes.internal;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.spi.PodLabel;
import dev.highlander.store.spi.StoreException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sets and removes a label of pods. Each write names the version that was read, so a request that arrives late has no effect.
 *
 * <p>Each write also sets an annotation, the <em>mark</em>. It tells Highlander's labels from those of a pod's template, whose removal
 * would make a Deployment abandon its pods. It also gives a removal a new version when there is no label yet.
 */
final class KubernetesLabel implements PodLabel {
    private static final Duration REPLY_LIMIT = Duration.ofSeconds(5);
    /** A kubelet changes its pod several times within a moment of a container's start or end. */
    private static final int TRIES = 5;

    private static final String SET_FOR = "set for ";

    private final String name;
    private final String value;
    private final String mark;
    private final String pod;
    private final ApiServerConfig config;
    private final ApiClient client;

    KubernetesLabel(String name, String value, String pod, ApiServerConfig config) {
        this.name = name;
        this.value = value;
        this.mark = name.contains("/") ? name.replace("/", ".label.highlander.dev/") : "label.highlander.dev/" + name;
        this.pod = pod;
        this.config = config;
        this.client = new ApiClient(config, REPLY_LIMIT);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Optional<Problem> set(Key key, BooleanSupplier runsHere) {
        return repeat("set on", () -> trySet(key, runsHere));
    }

    @Override
    public Optional<Problem> remove(Key key) {
        return repeat("removed from", () -> write(ownPod(key), null, removedNow()));
    }

    /** Labels this pod first, so that it gets traffic even if another pod can't be changed. */
    private boolean trySet(Key key, BooleanSupplier runsHere) {
        List<Json> labelled = list("labelSelector", toString()).stream()
                .filter(each -> markOf(each).equals(setFor(key)))
                .toList();
        if (labelled.stream().noneMatch(this::isOwn)) {
            Json own = ownPod(key);
            if (runsHere.getAsBoolean() && !write(own, value, setFor(key))) {
                return false;
            }
        }
        for (Json other : labelled) {
            if (!isOwn(other) && runsHere.getAsBoolean() && !write(other, null, removedNow())) {
                return false;
            }
        }
        return true;
    }

    /** {@code attempt} returns false if a pod has changed since it was read. */
    private Optional<Problem> repeat(String action, BooleanSupplier attempt) {
        Problem why = new Problem("CONFLICT", "Other programs keep changing the pods.", "Highlander tries again.");
        try {
            for (int tries = 0; tries < TRIES; tries++) {
                if (attempt.getAsBoolean()) {
                    return Optional.empty();
                }
            }
        } catch (StoreException e) {
            why = e.problem();
        }
        return Optional.of(new Problem(
                "LABEL_" + why.code(),
                "The label " + this + " can't be " + action + " the pod " + pod + ". " + why.what(),
                why.remedy()));
    }

    private Json ownPod(Key key) {
        Json own = list("fieldSelector", "metadata.name=" + pod).stream()
                .findFirst()
                .orElseThrow(() -> Problems.refusal(
                        "NO_POD",
                        "The namespace " + config.namespace() + " has no such pod.",
                        LabelProvider.NAME_THE_POD));
        String found = markOf(own);
        boolean isForeign = found.isEmpty() || (found.startsWith(SET_FOR) && !found.equals(setFor(key)));
        if (isForeign && own.at("metadata", "labels").fields().containsKey(name)) {
            throw Problems.refusal(
                    "TAKEN",
                    "The pod has a label called " + name + " that Highlander has not set for this key.",
                    "Choose a name that neither the pod's template nor another key uses.");
        }
        return own;
    }

    private List<Json> list(String selector, String text) {
        Reply reply = client.get(pods() + "?" + selector + "=" + URLEncoder.encode(text, StandardCharsets.UTF_8));
        if (!reply.isSuccess()) {
            throw failure(reply, "list");
        }
        return reply.body().at("items").elements();
    }

    /** Returns false if the pod has changed or vanished since it was read. A null {@code label} removes the label. */
    private boolean write(Json read, @Nullable String label, String marked) {
        String target = read.text("metadata", "name");
        Map<String, Object> metadata = Map.of(
                "resourceVersion", read.text("metadata", "resourceVersion"),
                "labels", Collections.singletonMap(name, label),
                "annotations", Map.of(mark, marked));
        Reply reply = client.send(
                "PATCH", pods() + "/" + target, ApiClient.MERGE_PATCH, Map.of("metadata", metadata), client.deadline());
        if (reply.isSuccess() || reply.isConflict() || reply.isMissing(target)) {
            return reply.isSuccess();
        }
        throw failure(reply, "patch");
    }

    /** The remedies of {@link Problems} are for Leases where they name a right, a priority or a policy. */
    private StoreException failure(Reply reply, String verb) {
        Problem usual = Problems.of(reply, verb, config).problem();
        String remedy = switch (usual.code()) {
            case "FORBIDDEN" ->
                "Grant the pod's service account the rights to list and patch pods in the namespace "
                        + config.namespace() + ".";
            case "THROTTLED" -> "Highlander tries again. If this lasts, check the load of the API server.";
            case "REJECTED" -> "Check the cluster's admission policies for pods.";
            default -> usual.remedy();
        };
        return Problems.refusal(usual.code(), usual.what(), remedy);
    }

    private boolean isOwn(Json read) {
        return read.text("metadata", "name").equals(pod);
    }

    private String markOf(Json read) {
        return read.text("metadata", "annotations", mark);
    }

    private static String setFor(Key key) {
        return SET_FOR + key.normal();
    }

    private static String removedNow() {
        return "removed at " + Instant.now();
    }

    private String pods() {
        return "/api/v1/namespaces/" + config.namespace() + "/pods";
    }

    @Override
    public String toString() {
        return name + "=" + value;
    }
}
