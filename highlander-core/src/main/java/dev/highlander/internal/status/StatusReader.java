package dev.highlander.internal.status;

import dev.highlander.Standstill;
import dev.highlander.Status;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.KeyList;
import dev.highlander.internal.request.KnownStandstills;
import dev.highlander.internal.request.LivingNodes;
import dev.highlander.internal.request.Requester;
import dev.highlander.internal.request.RollCall.Answers;
import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.request.StandstillMessage;
import dev.highlander.internal.request.StandstillMessage.Begin;
import dev.highlander.internal.request.StandstillMessage.Standstills;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.internal.shared.StoredRequests;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Messages;
import dev.highlander.spi.Access;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Holds one reading of the status, with its snapshot and roll call. A part that can't be read becomes a gap, so that the other parts are still shown. */
public final class StatusReader {
    private final KeyDirectory directory;
    private final List<Entry> keys;
    private final Map<String, Standstill> standstills = new HashMap<>();
    private final List<String> gaps = new ArrayList<>();
    private @Nullable DirectorySnapshot snapshot;
    private @Nullable LivingNodes livingNodes;
    private boolean hasNotes;

    private StatusReader(KeyDirectory directory, boolean quickly) throws InterruptedException {
        this.directory = directory;
        this.keys = KeyList.read(directory, quickly);
    }

    /**
     * Reads the status.
     *
     * @param quickly whether the caller polls, and so prefers a {@linkplain KeyDirectory#glance glance}
     */
    public static StatusReader read(Access access, boolean quickly) throws InterruptedException {
        StatusReader reader = new StatusReader(access.keys(), quickly);
        reader.hasNotes = reader.readStore(access);
        if (!reader.hasNotes || !access.storesAllRequests()) {
            reader.askNodes(access);
        }
        return reader;
    }

    /** Returns false if the lock service has no place for notes. */
    private boolean readStore(Access access) throws InterruptedException {
        try {
            Optional<Map<String, String>> notes = access.notes();
            KnownStandstills known = KnownStandstills.in(StoredRequests.recordsIn(notes.orElse(Map.of())));
            standstills.putAll(known.byId());
            if (!known.unreadable().isEmpty()) {
                gaps.add(
                        "These notes can't be read: " + Sentences.list(known.unreadable())
                                + ". The key or node of such a note stands still, and the nodes log its name. Resume or undrain it.");
            }
            return notes.isPresent();
        } catch (LocksUnavailableException e) {
            gaps.add("The stored drains and pauses can't be read. " + e.getMessage());
            return true;
        }
    }

    private void askNodes(Access access) throws InterruptedException {
        try {
            DirectorySnapshot snapshot = snapshot();
            Answers answers = Requester.with(access, "", requester -> callRoll(requester, snapshot));
            for (Standstill what : answers.standstills()) {
                standstills.putIfAbsent(Subject.of(what).id(), what);
            }
        } catch (UnsupportedOperationException e) {
            // Without messages, no node can have received a request.
        } catch (LocksUnavailableException e) {
            gaps.add("The nodes can't be asked for their drains and pauses. " + e.getMessage());
        }
    }

    private Answers callRoll(Requester requester, DirectorySnapshot snapshot) throws InterruptedException {
        Answers answers = question(requester, snapshot);
        if (answers.cutOff()) {
            throw new LocksUnavailableException(Sentences.CUT_OFF, null);
        }
        livingNodes = snapshot.livingNodes(answers, requester.self());
        Sentences.silence(livingNodes.silent())
                .ifPresent(silence -> gaps.add(silence + " It may obey a request that is not shown."));
        gaps.addAll(Sentences.troubles(answers.nodes()));
        answers.standstills().stream()
                .filter(what -> !what.lasting())
                .map(Subject::of)
                .filter(subject -> !standstills.containsKey(subject.id()))
                .flatMap(subject -> snapshot.holders(subject).stream())
                .distinct()
                .forEach(holder -> gaps.add(holder + " holds a key in spite of a request that is not stored."
                        + " It is still stopping, has started after its drain, or obeys only stored requests."));
        return answers;
    }

    private static Answers question(Requester requester, DirectorySnapshot snapshot) throws InterruptedException {
        List<String> question = List.of(StandstillMessage.write(new Standstills()));
        return requester.call(Optional.empty(), question, snapshot, List.of(), false);
    }

    /** Asks the lock service for its roster, unless this reading has done so. */
    public DirectorySnapshot snapshot() throws InterruptedException {
        if (snapshot == null) {
            snapshot = new DirectorySnapshot(directory, keys, directory.roster(), Optional.empty());
        }
        return snapshot;
    }

    /** Names no silent or hindered node if this reading has called no roll. */
    public LivingNodes livingNodes() throws InterruptedException {
        return livingNodes == null ? new LivingNodes(snapshot().living(), List.of(), Map.of()) : livingNodes;
    }

    /** Whether {@code gap} of a later reading adds nothing to this one, as when its roll call finds the same silent nodes. */
    public boolean covers(String gap) {
        return gaps.contains(gap)
                || (livingNodes != null
                        && Sentences.silence(livingNodes.silent()).equals(Optional.of(gap)));
    }

    public boolean hasNotes() {
        return hasNotes;
    }

    public Status status() {
        return new Status(keys, new KnownStandstills(standstills, Set.of()).all(), gaps);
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
        return question(new Requester(nodes, Optional.empty(), "", "", patience), DirectorySnapshot.NONE)
                .standstills();
    }
}
