package dev.highlander.page.internal;

import dev.highlander.internal.verdict.Concern;
import dev.highlander.internal.verdict.KeyVerdict;
import dev.highlander.internal.verdict.NodeVerdict;
import dev.highlander.internal.verdict.Reading;
import dev.highlander.internal.verdict.Verdict;
import dev.highlander.lock.Key;
import dev.highlander.page.internal.Picture.JobView;
import dev.highlander.page.internal.Picture.KeyView;
import dev.highlander.page.internal.Picture.Past;
import dev.highlander.page.internal.Picture.Site;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Adds the terms and nodes of earlier readings to the verdict. This class has no threads, no I/O and no clock. */
final class Memory {
    /** Nodes often get new names in a deployment, so they are soon forgotten. */
    private static final Duration NODE_KEPT = Duration.ofMinutes(10);

    private final Site site;
    private final Map<Key, SeenTerms> seen = new HashMap<>();
    private final Map<String, Instant> nodesSeen = new HashMap<>();
    private Verdict judged = Verdict.NONE;
    private Optional<Instant> at = Optional.empty();
    private List<KeyView> keys = List.of();
    private Past past;

    Memory(Site site, Instant since) {
        this.site = site;
        this.past = new Past(false, false, since, false);
    }

    Verdict verdict() {
        return judged;
    }

    /** Returns the last picture, with the reason why there is no newer one. */
    Picture failed(String error, Optional<Reading.Own> own) {
        judged = judged.failed(error, own);
        return picture();
    }

    Picture add(Reading reading) {
        Instant now = reading.at();
        judged = Verdict.of(reading, judged);
        at = Optional.of(now);
        past = new Past(reading.terms().isPresent(), reading.storesRuns(), past.seenSince(), false);
        seen.keySet()
                .retainAll(judged.keys().stream().map(key -> key.key().normal()).collect(Collectors.toSet()));
        keys = judged.keys().stream().map(key -> view(key, now)).toList();
        nodesSeen.values().removeIf(now.minus(NODE_KEPT)::isAfter);
        judged.nodes().stream()
                .filter(node -> node.state() != NodeVerdict.Presence.GONE)
                .forEach(node -> nodesSeen.put(node.name(), now));
        return picture();
    }

    private KeyView view(KeyVerdict key, Instant now) {
        SeenTerms terms = seen.computeIfAbsent(key.key().normal(), any -> new SeenTerms());
        terms.add(key, now);
        List<JobView> jobs = key.jobs().stream().map(JobView::of).toList();
        return new KeyView(
                key.key().toString(),
                key.state(),
                Concern.worst(key.concerns()),
                key.holder(),
                key.standbys(),
                key.pause(),
                jobs,
                terms.with(key.terms()));
    }

    private Picture picture() {
        Map<String, NodeVerdict> nodes = new TreeMap<>();
        nodesSeen
                .keySet()
                .forEach(node -> nodes.put(node, new NodeVerdict(node, NodeVerdict.Presence.GONE, Optional.empty())));
        judged.nodes().forEach(node -> nodes.put(node.name(), node));
        return new Picture(
                site,
                at,
                judged.error(),
                judged.overall(),
                judged.headline(),
                past,
                judged.concerns(),
                keys,
                List.copyOf(nodes.values()));
    }
}
