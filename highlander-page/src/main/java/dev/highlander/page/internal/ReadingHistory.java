package dev.highlander.page.internal;

import dev.highlander.internal.verdict.Concern;
import dev.highlander.internal.verdict.JobFiles;
import dev.highlander.internal.verdict.KeyState;
import dev.highlander.internal.verdict.KeyVerdict;
import dev.highlander.internal.verdict.ListVerdict;
import dev.highlander.internal.verdict.NodeVerdict;
import dev.highlander.internal.verdict.Reading;
import dev.highlander.internal.verdict.Reading.Gap;
import dev.highlander.internal.verdict.Verdict;
import dev.highlander.lock.Key;
import dev.highlander.page.internal.Picture.Circumstance;
import dev.highlander.page.internal.Picture.JobView;
import dev.highlander.page.internal.Picture.KeyView;
import dev.highlander.page.internal.Picture.Past;
import dev.highlander.page.internal.Picture.Site;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Adds the terms and nodes of earlier readings to the verdict. This class has no threads, no I/O and no clock. */
final class ReadingHistory {
    /** Nodes often get new names in a deployment, so they are soon forgotten. */
    private static final Duration NODE_KEPT = Duration.ofMinutes(10);

    /** A lock service that has lost its data lacks each key until the nodes have reconnected. */
    private static final Duration KEY_KEPT = Duration.ofMinutes(10);

    private final Site site;
    private final Map<Key, SeenTerms> seen = new HashMap<>();
    private final Map<Key, Instant> keysSeen = new HashMap<>();
    private final Map<String, Instant> nodesSeen = new HashMap<>();
    private Verdict judged = Verdict.NONE;
    private Optional<Instant> at = Optional.empty();
    private List<KeyView> keys = List.of();
    private Set<Key> keysOfAgents = Set.of();
    private Past past;

    ReadingHistory(Site site, Instant since) {
        this.site = site;
        this.past = new Past(false, false, since, false);
    }

    Verdict verdict() {
        return judged;
    }

    /** The normal forms of the keys that an agent's file has. */
    Set<Key> keysOfAgents() {
        return keysOfAgents;
    }

    /** Returns the last picture, with the reason why there is no newer one. */
    Picture failed(String error, Optional<Reading.Own> own) {
        judged = judged.failed(error, own);
        seen.values().forEach(SeenTerms::loseSight);
        return picture();
    }

    /** Returns the last picture, which the lock service has confirmed {@code now}. */
    Picture unchanged(Instant now) {
        seen.values().forEach(terms -> terms.confirm(now));
        at = Optional.of(now);
        return picture();
    }

    /** {@code readUntil} is when the reading ended. */
    Picture add(Reading reading, Instant readUntil) {
        Instant now = reading.at();
        boolean hadFailed = judged.error().isPresent();
        judged = Verdict.of(reading, judged);
        at = Optional.of(now);
        past = new Past(reading.terms().isPresent(), reading.storesRuns(), past.seenSince(), false);
        judged.keys().forEach(key -> keysSeen.put(key.key().normal(), now));
        keysSeen.values().removeIf(now.minus(KEY_KEPT)::isAfter);
        seen.keySet().retainAll(keysSeen.keySet());
        seen.forEach((key, terms) -> {
            if (!now.equals(keysSeen.get(key))) {
                terms.loseSight();
            }
        });
        Map<Key, String> shared = sharedKeys(reading.files());
        keysOfAgents = reading.files().jobs().stream()
                .map(job -> Key.parse(job.key()).normal())
                .collect(Collectors.toUnmodifiableSet());
        List<KeyView> views = new ArrayList<>();
        for (KeyVerdict key : judged.keys()) {
            SeenTerms terms = seen.computeIfAbsent(key.key().normal(), _ -> new SeenTerms());
            terms.add(key, node -> circumstance(key, node, reading, hadFailed), reading, readUntil);
            if (!key.isShared()) {
                views.add(view(key, Optional.ofNullable(shared.get(key.key().normal())), terms));
            } else if (key.state() != KeyState.GONE) {
                views.add(view(key, Optional.of(key.key().toString()), terms));
            }
        }
        keys = List.copyOf(views);
        nodesSeen.values().removeIf(now.minus(NODE_KEPT)::isAfter);
        judged.nodes().stream()
                .filter(node -> node.state() != NodeVerdict.Presence.GONE)
                .forEach(node -> nodesSeen.put(node.name(), now));
        return picture();
    }

    private static Map<Key, String> sharedKeys(JobFiles files) {
        Map<Key, String> shared = new HashMap<>();
        for (JobFiles.Job job : files.jobs()) {
            job.sameMachine().ifPresent(name -> shared.put(Key.parse(job.key()).normal(), name));
        }
        return shared;
    }

    private static Optional<Circumstance> circumstance(
            KeyVerdict key, String node, Reading reading, boolean hadFailed) {
        if (key.pause().isPresent()) {
            return Optional.of(Circumstance.PAUSE);
        } else if (reading.drainOf(node).isPresent()) {
            return Optional.of(Circumstance.DRAIN);
        } else if (hadFailed) {
            return Optional.of(Circumstance.OUTAGE);
        } else if (reading.lacks(Gap.Part.NODES)) {
            return Optional.empty();
        }
        boolean isUp = reading.nodes().living().contains(node)
                && !reading.nodes().silent().contains(node);
        return Optional.of(isUp ? Circumstance.NODE_UP : Circumstance.NODE_GONE);
    }

    private static KeyView view(KeyVerdict key, Optional<String> sameMachine, SeenTerms terms) {
        List<JobView> jobs = key.jobs().stream()
                .map(job -> JobView.of(
                        job,
                        key.list().filter(list -> list.shown().contains(job)).isPresent()))
                .toList();
        return new KeyView(
                key.key().toString(),
                key.state(),
                Concern.worst(key.concerns()),
                key.holder(),
                key.standbys(),
                key.pause(),
                sameMachine,
                jobs,
                key.list().map(ListVerdict::counts),
                terms.with(key.terms()),
                terms.interruptions());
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
