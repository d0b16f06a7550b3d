package dev.highlander.kubernetes.internal;

import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Translates between records and Leases. This format is stored in clusters, so it must not change. */
final class Leases {
    private static final String PREFIX = "highlander.dev/";

    /** This label has the name of the shelf. */
    static final String SHELF = PREFIX + "shelf";

    /** Kubernetes accepts only six decimals. */
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private Leases() {}

    /**
     * The version has all that a later write needs. A {@code resourceVersion} alone would repeat after a restore of etcd, but the time in
     * the {@code spec} does not.
     */
    static Item item(Json lease) {
        Json metadata = lease.at("metadata");
        Json spec = lease.at("spec");
        Map<String, String> facts = new HashMap<>();
        Map<String, Json> foreign = new TreeMap<>();
        metadata.at("annotations").fields().forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                facts.put(name.substring(PREFIX.length()), value.text());
            } else {
                foreign.put(name, value);
            }
        });
        Map<String, Object> version = new TreeMap<>(Map.of(
                "resourceVersion",
                metadata.text("resourceVersion"),
                "spec",
                spec,
                "labels",
                metadata.at("labels"),
                "annotations",
                foreign));
        Content content = new Content(
                spec.text("holderIdentity"),
                micros(spec.text("acquireTime")),
                micros(spec.text("renewTime")),
                spec.number("leaseDurationSeconds"),
                facts);
        return new Item(metadata.text("name"), metadata.text("uid"), Json.write(version), content);
    }

    /** A Lease has no owner reference, which would delete the proof of a clean stop together with the pod. */
    static Object creation(String shelf, String name, Content content) {
        Map<String, Object> metadata =
                Map.of("name", name, "labels", Map.of(SHELF, shelf), "annotations", annotations(content));
        return Map.of(
                "apiVersion", "coordination.k8s.io/v1", "kind", "Lease", "metadata", metadata, "spec", spec(content));
    }

    /** Returns a JSON patch that keeps the fields of other programs. A {@code PUT} could create a deleted Lease again. */
    static List<Object> replacement(String shelf, Item old, Content content) {
        Json version = Json.parse(old.version());
        return List.of(
                step("test", "/metadata/uid", old.birth()),
                step("test", "/metadata/resourceVersion", version.at("resourceVersion")),
                step("test", "/spec", version.at("spec")),
                step("add", "/metadata/labels", merged(version.at("labels"), Map.of(SHELF, shelf))),
                step("add", "/metadata/annotations", merged(version.at("annotations"), annotations(content))),
                step("add", "/spec", merged(version.at("spec"), spec(content))));
    }

    /**
     * Like {@link #replacement}, but also clears the server's list of who wrote which field, which each heartbeat would carry to every node.
     * Only a list with one empty entry clears it. Other programs may rely on that list, so use this only for a Lease that is not shared.
     */
    static List<Object> heartbeat(String shelf, Item old, Content content) {
        List<Object> steps = new ArrayList<>(replacement(shelf, old, content));
        steps.add(step("add", "/metadata/managedFields", List.of(Map.of())));
        return steps;
    }

    static Object deletion(Item old) {
        Json version = Json.parse(old.version()).at("resourceVersion");
        return Map.of("preconditions", Map.of("uid", old.birth(), "resourceVersion", version));
    }

    /** Returns a merge patch, which changes nothing if the label is there. */
    static Object labelling(String shelf) {
        return Map.of("metadata", Map.of("labels", Map.of(SHELF, shelf)));
    }

    private static Object step(String operation, String path, Object value) {
        return Map.of("op", operation, "path", path, "value", value);
    }

    private static Object merged(Json old, Map<String, ?> ours) {
        Map<String, Object> all = new HashMap<>(old.fields());
        all.putAll(ours);
        return all;
    }

    private static Map<String, String> annotations(Content content) {
        Map<String, String> annotations = new HashMap<>();
        content.facts().forEach((name, value) -> annotations.put(PREFIX + name, value));
        return annotations;
    }

    /** The elector of fabric8 can't read a Lease that lacks one of these fields. */
    private static Map<String, Object> spec(Content content) {
        return Map.of(
                "holderIdentity", content.holder(),
                "leaseDurationSeconds", content.seconds(),
                "acquireTime", time(content.since()),
                "renewTime", time(content.written()));
    }

    private static String time(long micros) {
        return TIME.format(Instant.EPOCH.plus(micros, ChronoUnit.MICROS));
    }

    private static long micros(String time) {
        try {
            Instant instant = Instant.parse(time);
            return instant.getEpochSecond() * 1_000_000 + instant.getNano() / 1000;
        } catch (DateTimeParseException _) {
            return 0;
        }
    }
}
