package dev.highlander.internal.job.request;

import static dev.highlander.internal.job.request.RunRequestReceipts.failure;

import dev.highlander.Receipt;
import dev.highlander.Receipt.Outcome;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.job.JobLog;
import dev.highlander.internal.job.record.KeyRecords;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.State;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.Access;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Ends the reservation of a run that an operator knows to be dead. It refuses at any sign of life. But a node that is cut off gives none,
 * so only the operator's word makes this safe.
 */
public final class Unreserve {
    private Unreserve() {}

    /** Lets the time pass in which a living node would renew its reservation. */
    public interface Watch {
        void await(Duration time) throws InterruptedException;
    }

    /** Blocks, and throws {@link LocksUnavailableException} if the records can't be used. */
    public static Receipt request(Key key, Access access, Watch watch) throws InterruptedException {
        Optional<KeyRecords> stored = access.withJobRecords(Unreserve::read);
        Map<String, String> before = stored.map(KeyRecords::texts).orElse(Map.of());
        List<Reservation> open = Reservation.openIn(before.values());
        Reservation named = Reservation.stored(key.normal(), textOf(key, before));
        if (named.isFree()) {
            String others = open.isEmpty() ? "" : " The reserved keys are: " + keysOf(open) + ".";
            return failure(Outcome.UNKNOWN_NAME, key + " is not reserved." + others);
        }
        List<Reservation> group = groupOf(named, open);
        watch.await(leaseOf(key, stored.orElseThrow(), access).multipliedBy(5).dividedBy(4));

        DirectorySnapshot snapshot = DirectorySnapshot.of(access);
        Map<String, String> after =
                access.withJobRecords(Unreserve::read).map(KeyRecords::texts).orElse(Map.of());
        for (Reservation record : group) {
            String text = textOf(record.key(), after);
            Optional<String> refusal = text.equals(textOf(record.key(), before))
                    ? lockOf(record, snapshot)
                    : Optional.of(changed(record, text));
            if (refusal.isPresent()) {
                return failure(Outcome.NOT_DONE, "Nothing was changed, because " + refusal.get());
            }
        }
        return access.withJobRecords(store -> free(group, before, (KeyShelf) store));
    }

    private static Optional<KeyRecords> read(JobRecords store) {
        KeyShelf.absenceForWriter(store).filter(JobLog::isUnwanted).ifPresent(why -> {
            throw new LocksUnavailableException(why.toString(), null);
        });
        return KeyRecords.read(store);
    }

    private static String textOf(Key key, Map<String, String> texts) {
        return texts.getOrDefault(Reservation.idOf(key), "");
    }

    /**
     * The runs of a {@code same-machine} belong to one process, and their successor waits for the shared key. That key comes last,
     * because a successor that has it ignores the reservations of the jobs.
     */
    private static List<Reservation> groupOf(Reservation named, List<Reservation> open) {
        String term = sharedTermOf(named);
        return named.isDamaged()
                ? List.of(named)
                : open.stream()
                        .filter(each -> sharedTermOf(each).equals(term))
                        .sorted(Comparator.comparing(each -> each.within().isEmpty()))
                        .toList();
    }

    private static String sharedTermOf(Reservation record) {
        return record.within().isEmpty()
                ? Reservation.termOf(Reservation.idOf(record.key()), record.token())
                : record.within();
    }

    /** Postgres without a ledger stores only the leases of agents. */
    private static Duration leaseOf(Key key, KeyRecords records, Access access) throws InterruptedException {
        List<LastTerm> terms = new ArrayList<>(records.terms());
        if (access.keys() instanceof LastTerm.Source source) {
            source.lastTerms().ifPresent(terms::addAll);
        }
        return terms.stream()
                .filter(term -> term.key().normal().equals(key.normal()))
                .flatMap(term -> term.lease().stream())
                .filter(lease -> !lease.isZero())
                .max(Comparator.naturalOrder())
                .orElse(Lease.DEFAULT.length());
    }

    /** A node renews nothing while it has the lock. Only the token tells it from a successor, which may have the same name. */
    private static Optional<String> lockOf(Reservation record, DirectorySnapshot snapshot) {
        List<String> connected = snapshot.roster().connected().orElse(List.of());
        return snapshot.entries(record.key())
                .flatMap(
                        entry -> entry
                                .holder()
                                .filter(holder -> entry.state() != State.SILENT || connected.contains(holder.node()))
                                .stream())
                .filter(holder -> holder.token().orElse(record.token()) == record.token())
                .findFirst()
                .map(holder -> holder.node() + " has the lock of " + record.key()
                        + (holder.token().isPresent()
                                ? ", so the work may be running there. If that node has just died, repeat this command."
                                : ", and is waiting to start or does not answer. Repeat this command in a moment."));
    }

    private static String changed(Reservation record, String text) {
        Reservation present = Reservation.stored(record.key(), text);
        return present.isFree() || present.token() != record.token()
                ? "that reservation of " + record.key() + " has ended meanwhile."
                : record.node() + " still renews the reservation of " + record.key()
                        + ", so the work is still running there.";
    }

    private static Receipt free(List<Reservation> group, Map<String, String> watched, KeyShelf shelf) {
        String write = UUID.randomUUID().toString();
        for (int i = 0; i < group.size(); i++) {
            Key key = group.get(i).key();
            if (!shelf.replaceKeyRecord(
                    Reservation.idOf(key),
                    textOf(key, watched),
                    group.get(i).freed(write).text())) {
                String done = i == 0 ? "" : " Freed only " + keysOf(group.subList(0, i)) + ".";
                return failure(
                        Outcome.NOT_DONE,
                        "The reservation of " + key + " has just changed, so the work may be running." + done);
            }
        }
        return RunRequestReceipts.stored("Freed " + keysOf(group) + ", so the next holder need not wait.", List.of());
    }

    private static String keysOf(List<Reservation> records) {
        return Sentences.list(
                records.stream().map(each -> each.key().toString()).toList());
    }
}
