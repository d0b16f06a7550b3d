package dev.highlander.internal.status;

import dev.highlander.internal.access.LeasedDirectory;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.reservation.ReservationReport;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.internal.reservation.UnreservedReason;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.KeyDirectory.State;
import dev.highlander.lock.Locks;
import dev.highlander.spi.Access;
import dev.highlander.spi.TermHistory.Recorded;
import dev.highlander.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reservations of a namespace, as the records and the nodes show them. A lock service knows nothing of them, so it lists a waiting
 * successor as running, and leaves out a run that goes on without its lock. This class corrects such lists for people.
 */
public final class Reservations {
    public static final Reservations NONE = new Reservations(Map.of(), Instant.EPOCH, List.of());

    /** A run without its lock renews every 2 s. The rest of this time allows for a busy machine, and for clocks that differ. */
    private static final Duration FRESH = Duration.ofSeconds(10);

    private final Map<String, String> records;
    private final Map<Key, List<ReservationReport>> reports;
    private final Set<Key> keys = new HashSet<>();
    private final Map<Key, Holder> withoutLock = new HashMap<>();
    private final Set<String> preventers = new TreeSet<>();
    private final Set<String> remedies = new TreeSet<>();
    private final List<UnreservedWarning> exposures = new ArrayList<>();
    private final boolean hasAnswers;

    /**
     * @param records the texts on the {@link KeyShelf}, which were read at {@code now}
     * @param answers the answers to {@link ClaimsMessage#QUESTION}; empty if the nodes were not asked
     */
    public Reservations(Map<String, String> records, Instant now, List<String> answers) {
        this.records = records;
        for (Reservation record : Reservation.openIn(records.values())) {
            keys.add(record.key());
            Duration age = Duration.between(Instant.ofEpochMilli(record.writtenAt()), now);
            if (!record.hasLock() && age.abs().compareTo(FRESH) < 0) {
                withoutLock.put(record.key(), holder(record.node(), record.token(), Optional.empty()));
            }
        }
        List<ReservationReport> heard = ReservationReport.in(answers);
        reports = heard.stream().collect(Collectors.groupingBy(ReservationReport::key));
        keys.addAll(reports.keySet());
        for (ReservationReport report : heard) {
            if (report.kind() == Kind.WITHOUT_LOCK) {
                withoutLock.put(report.key(), holder(report.node(), report.token(), Optional.of(report.since())));
            } else if (report.kind() == Kind.PREVENTED) {
                addPreventers(report.node(), report.detail());
            }
        }
        for (UnreservedWarning warning : UnreservedWarning.in(answers)) {
            if (warning.why() == UnreservedReason.OLDER_NODE) {
                addPreventers(warning.node(), warning.detail());
            } else {
                exposures.add(warning);
            }
        }
        List<ClaimsMessage> claims = ClaimsMessage.in(answers);
        hasAnswers = !claims.isEmpty();
        Set<String> knowing = ReservationReport.sendersIn(answers);
        if (!knowing.isEmpty()) {
            claims.stream()
                    .map(ClaimsMessage::node)
                    .filter(node -> !knowing.contains(node))
                    .forEach(preventers::add);
        }
    }

    private static Holder holder(String node, long token, Optional<Instant> since) {
        return new Holder(node, Optional.empty(), OptionalLong.of(token), since);
    }

    /** Reads only the records. Blocks, and throws {@code LocksUnavailableException} if that fails. */
    public static Reservations read(Access access) throws InterruptedException {
        if (!LeasedDirectory.supportsReservations(access)) {
            return NONE;
        }
        Map<String, String> records = access.withJobRecords(store ->
                store instanceof KeyShelf shelf && store.absence().isEmpty() ? shelf.readKeyRecords() : Map.of());
        return new Reservations(
                records, access.node().map(Locks::time).orElse(Time.system()).instant(), List.of());
    }

    public Reservation recordOf(Key key) {
        return Reservation.stored(key.normal(), records.getOrDefault(Reservation.idOf(key), ""));
    }

    public List<ReservationReport> reportsOn(Key key) {
        return reports.getOrDefault(key.normal(), List.of());
    }

    /** The term that runs {@code key} without its lock, if its node has answered or has just renewed the record. */
    public Optional<Holder> runWithoutLock(Key key) {
        return Optional.ofNullable(withoutLock.get(key.normal()));
    }

    /** The nodes that would ignore a reservation, so that no run gets one. */
    public List<String> preventers() {
        return List.copyOf(preventers);
    }

    /** Whether a node wants a reservation, and has found one of the {@link #preventers}. */
    public boolean isPrevented() {
        return !remedies.isEmpty();
    }

    /** The other reasons why the jobs of a node can't reserve. */
    public List<UnreservedWarning> exposures() {
        return exposures;
    }

    /** Shows a run without its lock as the holder. Any other waiting successor stays the holder, but has no term yet. */
    public List<Entry> applyToKeys(List<Entry> listed, BiPredicate<Key, Key> isListedAs) {
        List<Entry> all = new ArrayList<>(listed);
        Map<Key, Entry> byName = new HashMap<>();
        listed.forEach(entry -> byName.putIfAbsent(entry.key().normal(), entry));
        for (Key key : keys) {
            Optional<Entry> entry = Optional.ofNullable(byName.get(key))
                    .or(() -> all.stream()
                            .filter(each -> isListedAs.test(key, each.key()))
                            .findFirst());
            runWithoutLock(key)
                    .map(holder -> running(key, holder, entry))
                    .or(() -> entry.filter(each -> waits(key, each)).map(Reservations::settling))
                    .ifPresent(corrected -> {
                        entry.ifPresent(all::remove);
                        all.add(corrected);
                    });
        }
        all.sort(Comparator.comparing(entry -> entry.key().toString()));
        return all;
    }

    private static Entry running(Key key, Holder holder, Optional<Entry> listed) {
        Optional<List<String>> waiting = listed.filter(entry -> entry.waiting().isPresent())
                .map(entry -> DirectorySnapshot.claimants(entry)
                        .filter(node -> !node.equals(holder.node()))
                        .toList());
        return new Entry(key, State.RUNNING, Optional.of(holder), waiting);
    }

    /** An unmarked node ignores the record and runs, so the record counts only if no node has answered. */
    private boolean waits(Key key, Entry entry) {
        if (entry.holder().isEmpty() || entry.state() == State.SILENT) {
            return false;
        }
        return hasAnswers
                ? reportsOn(key).stream().anyMatch(ReservationReport::isHeldUp)
                : entry.holder().get().token().orElse(0) > recordOf(key).token();
    }

    private static Entry settling(Entry entry) {
        Optional<Holder> holder =
                entry.holder().map(it -> new Holder(it.node(), it.address(), OptionalLong.empty(), Optional.empty()));
        return new Entry(entry.key(), State.HELD, holder, entry.waiting());
    }

    /** A ledger records a successor's wait as a term, and the term before it as lost, although its run may go on. */
    public List<Recorded> applyToTerms(List<Recorded> terms) {
        return terms.stream().flatMap(this::applyToTerm).toList();
    }

    private Stream<Recorded> applyToTerm(Recorded term) {
        long running = runWithoutLock(term.key())
                .map(holder -> holder.token().orElseThrow())
                .orElse(Long.MAX_VALUE);
        if (term.token() == running) {
            return Stream.of(new Recorded(
                    term.key(), running, term.node(), term.began(), Optional.empty(), false, Optional.empty()));
        }
        boolean isWait =
                term.ended().isEmpty() && reportsOn(term.key()).stream().anyMatch(ReservationReport::isHeldUp);
        return term.token() > running || isWait ? Stream.empty() : Stream.of(term);
    }

    private void addPreventers(String finder, String names) {
        preventers.addAll(List.of(names.split(", ")));
        remedies.add(ReservationStatus.remedy(finder, names));
    }

    /** Says what to do about the {@link #preventers}. */
    public String remedyForPreventers() {
        return remedies.isEmpty() ? ReservationStatus.FOR_PREVENTERS : String.join(" ", remedies);
    }
}
