package dev.highlander.internal.request;

import dev.highlander.Standstill.Kind;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.KeyDirectory.Roster;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.Access;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The nodes and keys that a lock service knew at one moment. Askers judge the answers of the nodes by it.
 *
 * @param gap a sentence that says why the lock service could not be asked
 */
public record DirectorySnapshot(KeyDirectory directory, List<Entry> keys, Roster roster, Optional<String> gap) {
    /** The snapshot of a lock service that lists nothing. */
    public static final DirectorySnapshot NONE = new DirectorySnapshot(
            List::of, List.of(), new Roster(Optional.empty(), Set.of(), Set.of()), Optional.empty());

    /** Throws {@link LocksUnavailableException} if the lock service can't be asked. */
    private static DirectorySnapshot of(KeyDirectory directory) throws InterruptedException {
        try {
            return new DirectorySnapshot(
                    directory, KeyList.read(directory, false), directory.roster(), Optional.empty());
        } catch (UnsupportedOperationException _) {
            return NONE;
        }
    }

    /**
     * In a node, a failure becomes the {@link #gap}, because the node's own connection may still work. A visitor gets the {@link
     * LocksUnavailableException}.
     */
    public static DirectorySnapshot of(Access access) throws InterruptedException {
        return access.node().isPresent() ? attempt(access.keys()) : of(access.keys());
    }

    /** Like {@link #of(KeyDirectory)}, but a failure becomes the {@link #gap}. A request needs no directory to have its effect. */
    static DirectorySnapshot attempt(KeyDirectory directory) throws InterruptedException {
        try {
            return of(directory);
        } catch (LocksUnavailableException e) {
            return new DirectorySnapshot(
                    directory, List.of(), NONE.roster, Optional.of("The nodes can't be listed. " + e.getMessage()));
        }
    }

    public Stream<Entry> entries(Key key) {
        return keys.stream().filter(entry -> directory.isListedAs(key, entry.key()));
    }

    /** Whether a key that is not listed is known to be free. */
    boolean listsKeys() {
        return gap.isEmpty() && !directory.equals(NONE.directory);
    }

    /** The held keys that a standstill of {@code subject} takes from their holders. */
    Stream<Entry> held(Subject subject) {
        boolean isKey = subject.kind() == Kind.KEY;
        return (isKey ? entries(Key.parse(subject.name())) : keys.stream())
                .filter(entry -> entry.holder()
                        .filter(holder -> isKey || NodeNames.isCalled(holder.node(), subject.name()))
                        .isPresent());
    }

    /** Asks the lock service whether the term of {@code holder} still lasts. */
    boolean isStillHeld(Key key, Holder holder) throws InterruptedException {
        return directory.glance().stream()
                .filter(entry -> directory.isListedAs(key, entry.key()))
                .flatMap(entry -> entry.holder().stream())
                .anyMatch(now -> now.node().equals(holder.node())
                        && (now.token().isEmpty()
                                || holder.token().isEmpty()
                                || now.token().equals(holder.token())));
    }

    public List<String> holders(Subject subject) {
        return held(subject)
                .flatMap(entry -> entry.holder().map(Holder::node).stream())
                .distinct()
                .toList();
    }

    /** The nodes that are connected, hold a key or wait for one. */
    public List<String> living() {
        return Stream.concat(
                        roster.connected().orElse(List.of()).stream(),
                        keys.stream().flatMap(DirectorySnapshot::claimants))
                .distinct()
                .toList();
    }

    /** The living nodes that did not answer a roll call of {@code self}. */
    List<String> silent(RollCall.Answers answers, String self) {
        return living().stream()
                .filter(node -> !node.equals(self) && !answers.names().contains(node))
                .toList();
    }

    public LivingNodes livingNodes(RollCall.Answers answers, String self) {
        Map<String, String> hindered = new TreeMap<>();
        answers.nodes().stream()
                .filter(node -> !node.hindrance().isEmpty())
                .forEach(node -> hindered.put(node.node(), node.hindrance()));
        return new LivingNodes(
                Stream.concat(living().stream(), answers.names().stream())
                        .distinct()
                        .toList(),
                silent(answers, self),
                hindered);
    }

    public static Stream<String> claimants(Entry entry) {
        return Stream.concat(entry.holder().map(Holder::node).stream(), entry.waiting().orElse(List.of()).stream());
    }
}
