package dev.highlander.page.internal;

import dev.highlander.Standstill;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.LivingNodes;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.page.internal.Picture.Concern;
import dev.highlander.page.internal.Picture.JobView;
import dev.highlander.page.internal.Picture.KeyView;
import dev.highlander.page.internal.Picture.NodeView;
import dev.highlander.page.internal.Picture.Past;
import dev.highlander.page.internal.Picture.Presence;
import dev.highlander.page.internal.Picture.Site;
import dev.highlander.page.internal.Picture.State;
import dev.highlander.page.internal.Picture.TermView;
import dev.highlander.page.internal.Source.Declared;
import dev.highlander.page.internal.Source.Reading;
import dev.highlander.spi.TermHistory.Recorded;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns a series of readings into pictures. This class has no threads, no I/O and no clock. */
final class Memory {
    /** A key that nobody claims is shown for this long. */
    private static final Duration KEY_KEPT = Duration.ofDays(1);

    /** Nodes often get new names in a deployment, so they are forgotten sooner. */
    private static final Duration NODE_KEPT = Duration.ofMinutes(10);

    /** Keys may be made up on the fly, such as one for each order. */
    private static final int MOST_GONE = 200;

    private final Site site;
    private final Instant since;
    private final Map<Key, SeenTerms> seen = new HashMap<>();
    private final Map<String, Instant> nodesSeen = new TreeMap<>();
    private final Map<Key, Key> names = new HashMap<>();
    private Map<Key, Instant> heldSince = Map.of();
    private Picture last;

    /**
     * All that was read at one time.
     *
     * @param terms the recorded terms, which were read first; empty if the lock service has none
     * @param gaps says why the terms are missing
     */
    record Facts(
            Reading reading, Optional<List<Recorded>> terms, List<String> gaps, BiPredicate<Key, Key> isListedAs) {}

    /** The node that serves the page. */
    record Own(String node, Condition condition, List<Condition.Problem> problems) {}

    Memory(Site site, Instant since) {
        this.site = site;
        this.since = since;
        Past past = new Past(false, false, since, false);
        this.last = new Picture(site, Optional.empty(), Optional.empty(), past, List.of(), List.of(), List.of());
    }

    /** Returns the last picture, with the reason why there is no newer one. */
    Picture failed(String error, Optional<Own> own) {
        List<Concern> concerns = Stream.concat(own.stream().flatMap(Concerns::ofOwn), last.concerns().stream())
                .toList();
        return new Picture(
                site, last.at(), Optional.of(error), last.history(), concerns, last.keys(), with(own, last.nodes()));
    }

    Picture add(Facts facts, Optional<Own> own, Instant now) {
        Reading reading = facts.reading;
        Declarations declared = new Declarations(reading);
        Map<Key, List<Entry>> entries = entries(facts, declared);
        List<KeyView> keys = keys(facts, declared, entries, now);
        List<NodeView> nodes = nodes(facts, entries, now);
        Concerns concerns = new Concerns(nodes, now);

        Map<Key, Instant> heldBefore = heldSince;
        heldSince = new HashMap<>();
        for (KeyView view : keys) {
            Key key = Key.parse(view.key()).normal();
            if (view.state() == State.HELD) {
                concerns.held(view, heldSince.computeIfAbsent(key, any -> heldBefore.getOrDefault(key, now)));
            }
            concerns.add(
                    view,
                    entries.getOrDefault(key, List.of()),
                    declared.of(key).orElse(Declared.PLAIN).findings());
        }
        reading.nodes().hindered().forEach((node, why) -> {
            if (own.filter(self -> self.node.equals(node)).isEmpty()) {
                concerns.hindered(node, why);
            }
        });
        reading.refusing().forEach(concerns::refusedFile);
        Stream.concat(reading.status().gaps().stream(), facts.gaps.stream()).forEach(concerns::gap);
        Past past = new Past(facts.terms.isPresent(), reading.storesRuns(), since, false);
        last = new Picture(site, Optional.of(now), Optional.empty(), past, concerns.all(), keys, nodes);
        List<Concern> all = Stream.concat(own.stream().flatMap(Concerns::ofOwn), last.concerns().stream())
                .sorted(Comparator.comparing(Concern::level))
                .toList();
        return new Picture(site, last.at(), Optional.empty(), past, all, keys, with(own, nodes));
    }

    /** Groups the entries by their keys. Postgres lists a key by its number if the holder has not named it. */
    private Map<Key, List<Entry>> entries(Facts facts, Declarations declared) {
        List<Key> known = Stream.concat(last.keys().stream().map(key -> Key.parse(key.key())), declared.keys())
                .filter(Key.Named.class::isInstance)
                .distinct()
                .toList();
        Map<Key, List<Entry>> entries = new HashMap<>();
        names.keySet()
                .retainAll(
                        facts.reading.status().keys().stream().map(Entry::key).collect(Collectors.toSet()));
        for (Entry entry : facts.reading.status().keys()) {
            Key key = entry.key() instanceof Key.Numbered
                    ? names.computeIfAbsent(
                            entry.key(),
                            number -> known.stream()
                                    .filter(name -> facts.isListedAs.test(name, number))
                                    .findFirst()
                                    .orElse(number))
                    : entry.key();
            // Lock files list a frozen holder like any other, so only the roll call shows it.
            boolean isSilent = entry.state() == KeyDirectory.State.HELD
                    && entry.holder()
                            .map(Holder::node)
                            .filter(facts.reading.nodes().silent()::contains)
                            .isPresent();
            entries.computeIfAbsent(key.normal(), any -> new ArrayList<>())
                    .add(new Entry(
                            key,
                            isSilent ? KeyDirectory.State.SILENT : entry.state(),
                            entry.holder(),
                            entry.waiting()));
        }
        entries.values().forEach(same -> same.sort(Comparator.comparing(Entry::state)));
        return entries;
    }

    private List<KeyView> keys(Facts facts, Declarations declared, Map<Key, List<Entry>> entries, Instant now) {
        Map<Key, List<Recorded>> recorded = grouped(facts.terms.orElse(List.of()).stream(), Recorded::key);
        Map<Key, List<JobStatus>> jobs = grouped(facts.reading.jobs().stream(), JobStatus::key);
        Map<Key, List<Standstill>> pauses =
                grouped(standstills(facts, Standstill.Kind.KEY), pause -> Key.parse(pause.name()));

        Map<Key, Key> all = new HashMap<>();
        Stream.of(
                        declared.keys(),
                        entries.values().stream().map(same -> same.get(0).key()),
                        pauses.values().stream()
                                .map(same -> Key.parse(same.get(0).name())),
                        recorded.values().stream().map(same -> same.get(0).key()),
                        seen.keySet().stream())
                .flatMap(keys -> keys)
                .forEach(key -> all.putIfAbsent(key.normal(), key));
        List<KeyView> views = new ArrayList<>();
        all.forEach((key, name) -> {
            List<Entry> listed = entries.getOrDefault(key, List.of());
            List<Recorded> stored = recorded.getOrDefault(key, List.of());
            SeenTerms terms = seen.computeIfAbsent(key, any -> new SeenTerms());
            terms.add(listed, stored.stream().findFirst(), now);
            Optional<Entry> entry = listed.stream().findFirst();
            Optional<Standstill> pause =
                    pauses.getOrDefault(key, List.of()).stream().findFirst();
            List<JobStatus> own = jobs.getOrDefault(key, List.of());
            State undeclared = entry.isPresent() ? State.WANTED : State.GONE;
            State unheld = pause.isPresent()
                    ? State.PAUSED
                    : declared.of(key).map(Declared::unheld).orElse(undeclared);
            views.add(new KeyView(
                    name.toString(),
                    entry.flatMap(held -> stateOf(held, own)).orElse(unheld),
                    entry.flatMap(Entry::holder),
                    entry.flatMap(Entry::waiting).or(() -> declared.standbys(key, entry.flatMap(Entry::holder))),
                    pause,
                    own.stream().map(JobView::of).toList(),
                    terms.with(stored)));
        });
        return withoutOld(views, recorded.keySet(), now);
    }

    /** Returns empty if no node holds the key. */
    private static Optional<State> stateOf(Entry entry, List<JobStatus> jobs) {
        boolean isIdle =
                !jobs.isEmpty() && jobs.stream().allMatch(job -> job.running().isEmpty());
        State started = isIdle ? State.IDLE : State.RUNNING;
        return switch (entry.state()) {
            case RUNNING -> Optional.of(started);
            // Tables and lock files never say more than this. Their holders have a token only when they may start.
            case HELD ->
                Optional.of(
                        entry.holder()
                                        .filter(holder -> holder.token().isPresent())
                                        .isPresent()
                                ? started
                                : State.HELD);
            case SILENT -> Optional.of(State.SILENT);
            case WANTED -> Optional.empty();
        };
    }

    /** Keeps the sightings of a recorded key. Otherwise its open term would seem to have ended just now, each day. */
    private List<KeyView> withoutOld(List<KeyView> views, Set<Key> recorded, Instant now) {
        Function<KeyView, Instant> end = view ->
                view.terms().stream().findFirst().flatMap(TermView::ended).orElse(Instant.EPOCH);
        List<KeyView> kept = Stream.concat(
                        views.stream().filter(view -> view.state() != State.GONE),
                        views.stream()
                                .filter(view -> view.state() == State.GONE
                                        && end.apply(view).isAfter(now.minus(KEY_KEPT)))
                                .sorted(Comparator.comparing(end).reversed())
                                .limit(MOST_GONE))
                .sorted(Comparator.comparing(KeyView::key))
                .toList();
        Set<Key> shown = grouped(kept.stream(), view -> Key.parse(view.key())).keySet();
        seen.keySet().removeIf(key -> !shown.contains(key) && !recorded.contains(key));
        return kept;
    }

    private List<NodeView> nodes(Facts facts, Map<Key, List<Entry>> entries, Instant now) {
        Map<String, Presence> present = new HashMap<>();
        LivingNodes livingNodes = facts.reading.nodes();
        livingNodes.living().forEach(node -> present.put(node, Presence.UP));
        livingNodes.silent().forEach(node -> present.put(node, Presence.SILENT));
        livingNodes.hindered().keySet().forEach(node -> present.put(node, Presence.REFUSED));
        for (Entry entry : entries.values().stream().flatMap(List::stream).toList()) {
            entry.waiting().orElse(List.of()).forEach(node -> present.putIfAbsent(node, Presence.UP));
            entry.holder().ifPresent(holder -> {
                if (entry.state() == KeyDirectory.State.SILENT) {
                    present.put(holder.node(), Presence.SILENT);
                }
                present.putIfAbsent(holder.node(), Presence.UP);
            });
        }
        List<Standstill> drains = standstills(facts, Standstill.Kind.NODE).toList();
        nodesSeen.values().removeIf(at -> at.isBefore(now.minus(NODE_KEPT)));
        present.keySet().forEach(node -> nodesSeen.put(node, now));
        Set<String> all = new TreeSet<>(nodesSeen.keySet());
        drains.stream()
                .filter(drain -> nodesSeen.keySet().stream().noneMatch(node -> applies(drain, node)))
                .forEach(drain -> all.add(drain.name()));
        return all.stream()
                .map(node -> new NodeView(
                        node,
                        present.getOrDefault(node, Presence.GONE),
                        drains.stream().filter(drain -> applies(drain, node)).findFirst()))
                .toList();
    }

    /** A drain may name the machine of a node. */
    private static boolean applies(Standstill drain, String node) {
        return drain.name().equals(node) || drain.name().equals(DirectorySnapshot.machineOf(node));
    }

    private static List<NodeView> with(Optional<Own> own, List<NodeView> nodes) {
        Map<String, NodeView> all = new TreeMap<>();
        nodes.forEach(node -> all.put(node.name(), node));
        own.filter(self -> self.condition.phase() == Condition.Phase.REFUSED || self.condition.isReached())
                .ifPresent(self -> all.put(
                        self.node,
                        new NodeView(
                                self.node,
                                self.condition.isReached() ? Presence.UP : Presence.REFUSED,
                                Optional.ofNullable(all.get(self.node)).flatMap(NodeView::drain))));
        return List.copyOf(all.values());
    }

    private static Stream<Standstill> standstills(Facts facts, Standstill.Kind kind) {
        return facts.reading.status().standstills().stream().filter(each -> each.kind() == kind);
    }

    private static <T> Map<Key, List<T>> grouped(Stream<T> all, Function<T, Key> key) {
        return all.collect(Collectors.groupingBy(each -> key.apply(each).normal()));
    }
}
