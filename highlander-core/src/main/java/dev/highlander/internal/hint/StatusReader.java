package dev.highlander.internal.hint;

import dev.highlander.Standstill;
import dev.highlander.Status;
import dev.highlander.internal.hint.RollCall.Answers;
import dev.highlander.internal.hint.StandstillMessage.Begin;
import dev.highlander.internal.hint.StandstillMessage.Standstills;
import dev.highlander.internal.hint.StandstillMessage.Subject;
import dev.highlander.internal.shared.RecordStore;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockService;
import dev.highlander.spi.Visitors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the parts of a status, for nodes and for visitors. */
public final class StatusReader {
    private StatusReader() {}

    /**
     * Reads the keys. Checks the interrupt flag after a failure, because some drivers report an interrupt as a server
     * failure.
     */
    public static List<Entry> keys(KeyDirectory directory, boolean quickly) throws InterruptedException {
        throwIfInterrupted();
        try {
            return withoutLookAlikes(quickly ? directory.glance() : directory.read());
        } catch (LocksUnavailableException e) {
            throwIfInterrupted();
            throw e;
        }
    }

    private static void throwIfInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /**
     * Reads the status for a visitor.
     *
     * @param quickly whether the caller polls, and so prefers a {@linkplain KeyDirectory#glance glance}
     */
    public static Status read(LockService service, KeyDirectory directory, boolean quickly)
            throws InterruptedException {
        Reading reading = new Reading(directory, keys(directory, quickly));
        if (!reading.read(service::notes) || !service.guardsTextsLikeNotes()) {
            reading.ask(survey -> service.visit((nodes, notes, patience) -> {
                Requester visitor = new Requester(nodes, notes, "", Node.here().name(), patience);
                return reading.call(visitor, survey);
            }));
        }
        return reading.status();
    }

    /** Reads the status for a node. */
    public static Status read(Locks locks) throws InterruptedException {
        KeyDirectory directory = Visitors.keyDirectory(locks);
        Reading reading = new Reading(directory, keys(directory, false));
        Optional<RecordStore> store = locks.notes().map(RecordStore::new);
        reading.read(() -> store.isPresent() ? store.get().read() : Optional.empty());
        reading.ask(survey -> reading.call(Requester.of(locks, ""), survey));
        return reading.status();
    }

    private interface Stored {
        Optional<Map<String, String>> read() throws InterruptedException;
    }

    private interface Nodes {
        Answers ask(Survey survey) throws InterruptedException;
    }

    /** One status in the making. A part that can't be read becomes a gap, so that the other parts are still shown. */
    private static final class Reading {
        private final KeyDirectory directory;
        private final List<Entry> keys;
        private final Map<String, Standstill> standstills = new HashMap<>();
        private final List<String> gaps = new ArrayList<>();

        Reading(KeyDirectory directory, List<Entry> keys) {
            this.directory = directory;
            this.keys = keys;
        }

        /** Returns false if the lock service has no place for notes. */
        boolean read(Stored stored) throws InterruptedException {
            try {
                Optional<Map<String, String>> notes = stored.read();
                KnownStandstills known = KnownStandstills.in(RecordStore.recordsIn(notes.orElse(Map.of())));
                standstills.putAll(known.byId());
                if (!known.unreadable().isEmpty()) {
                    gaps.add(
                            "These notes can't be read: " + Sentences.list(known.unreadable())
                                    + ". A node that such a note may concern stands still, and logs that. Resume or undrain it.");
                }
                return notes.isPresent();
            } catch (LocksUnavailableException e) {
                gaps.add("The stored drains and pauses can't be read. " + e.getMessage());
                return true;
            }
        }

        void ask(Nodes nodes) throws InterruptedException {
            try {
                Answers answers = nodes.ask(new Survey(directory, keys, directory.roster(), Optional.empty()));
                answers.standstills()
                        .forEach(
                                what -> standstills.putIfAbsent(Subject.of(what).id(), what));
            } catch (UnsupportedOperationException e) {
                // Without messages, no node can have received a request.
            } catch (LocksUnavailableException e) {
                gaps.add("The nodes can't be asked for their drains and pauses. " + e.getMessage());
            }
        }

        Answers call(Requester requester, Survey survey) throws InterruptedException {
            List<String> others = survey.living().stream()
                    .filter(node -> !node.equals(requester.self()))
                    .toList();
            Answers answers = question(requester, survey);
            if (answers.cutOff()) {
                throw new LocksUnavailableException(StandstillVerdict.CUT_OFF, null);
            }
            Sentences.silence(others.stream()
                            .filter(node -> !answers.names().contains(node))
                            .toList())
                    .ifPresent(silence -> gaps.add(silence + " Its drains and pauses may be missing."));
            answers.nodes().stream()
                    .filter(each -> !each.trouble().isEmpty())
                    .forEach(each -> gaps.add(each.node() + " can't read the stored requests. " + each.trouble()));
            return answers;
        }

        Status status() {
            return new Status(keys, new KnownStandstills(standstills, Set.of()).all(), gaps);
        }
    }

    /** Reads the standstills in the notes of a lock service, the oldest first. */
    public static List<Standstill> standstillsIn(Map<String, String> notes) {
        return notes.values().stream()
                .flatMap(note -> StandstillMessage.parse(note).stream())
                .flatMap(message -> message instanceof Begin begin ? Stream.of(begin.what()) : Stream.empty())
                .sorted(Comparator.comparing(Standstill::since))
                .toList();
    }

    /** Asks all nodes which standstills they obey, and waits for {@code patience}. */
    public static List<Standstill> standstills(Messages nodes, Duration patience) throws InterruptedException {
        return question(new Requester(nodes, Optional.empty(), "", "", patience), Survey.NONE)
                .standstills();
    }

    private static Answers question(Requester requester, Survey survey) throws InterruptedException {
        return requester.call(
                Optional.empty(), List.of(StandstillMessage.write(new Standstills())), survey, List.of(), false);
    }

    /**
     * Sorts by key, and shows keys that only look alike as one. A node that wants such a key holds the lock of its normal form first,
     * and runs nothing while it waits for the second lock.
     */
    static List<Entry> withoutLookAlikes(List<Entry> entries) {
        Map<Key, List<Entry>> alike = new LinkedHashMap<>();
        for (Entry entry : entries) {
            alike.computeIfAbsent(entry.key().normal(), key -> new ArrayList<>())
                    .add(entry);
        }
        return alike.values().stream()
                .flatMap(same -> same.size() == 1 ? same.stream() : merged(same))
                .sorted(Comparator.comparing(entry -> entry.key().toString()))
                .toList();
    }

    private static Stream<Entry> merged(List<Entry> alike) {
        Set<String> waiting = new LinkedHashSet<>();
        alike.forEach(entry -> entry.waiting().ifPresent(waiting::addAll));
        Map<String, Entry> holders = new LinkedHashMap<>();
        alike.forEach(entry -> entry.holder()
                .map(Holder::node)
                .filter(node -> !waiting.contains(node))
                .ifPresent(node -> holders.putIfAbsent(node, entry)));
        return (holders.isEmpty() ? alike.subList(0, 1) : holders.values())
                .stream()
                        .map(entry -> new Entry(
                                entry.key(),
                                entry.state(),
                                entry.holder(),
                                entry.waiting().map(known -> List.copyOf(waiting))));
    }
}
