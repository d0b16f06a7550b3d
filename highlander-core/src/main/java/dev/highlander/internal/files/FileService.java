package dev.highlander.internal.files;

import dev.highlander.internal.settings.PlaceCheck;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spi.Access;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.LockService;
import dev.highlander.spi.Visitors;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lock files of this machine.
 *
 * @param directory their directory, or null for this user's own
 */
record FileService(Namespace namespace, @Nullable Path directory) implements LockService {
    @Override
    public LocalLocks open(Node node, Lease lease) {
        LocalLocks.Builder builder = LocalLocks.builder().namespace(namespace).node(node);
        return (directory == null ? builder : builder.directory(directory)).open();
    }

    @Override
    public Guarantee guarantee(Lease lease) {
        return LocalLocks.GUARANTEE;
    }

    @Override
    public Explanation explain(Lease lease, Explanation.Stop stop, Optional<Locks> connected) {
        return new FileExplanation(stop);
    }

    @Override
    public Access visit() {
        return new Visitor();
    }

    /** Opens the directory for each call, because there is no connection to keep. */
    private final class Visitor implements Access {
        private LocalLocks openAs(Node visitor) {
            return PlaceCheck.skipped(() -> open(visitor, defaultLease()));
        }

        @Override
        public boolean storesAllRequests() {
            return true;
        }

        @Override
        public KeyDirectory keys() {
            return new KeyDirectory() {
                @Override
                public List<Entry> read() throws InterruptedException {
                    try (Locks locks = openAs(Node.here())) {
                        return Visitors.keyDirectory(locks).read();
                    }
                }

                @Override
                public Roster roster() throws InterruptedException {
                    try (Locks locks = openAs(Node.here())) {
                        return Visitors.keyDirectory(locks).roster();
                    }
                }
            };
        }

        @Override
        public Optional<Map<String, String>> notes() throws InterruptedException {
            try (Locks locks = openAs(Node.here())) {
                return locks.notes().orElseThrow().load().toCompletableFuture().get();
            } catch (ExecutionException e) {
                throw new LocksUnavailableException(
                        String.valueOf(
                                Objects.requireNonNullElse(e.getCause(), e).getMessage()),
                        e);
            }
        }

        @Override
        public <T> T withJobRecords(Function<JobRecords, T> work) {
            Node visitor = Node.here();
            try (LocalLocks locks = openAs(visitor)) {
                return work.apply(new LocalJobRecords(locks.directory(), namespace, visitor.run(), true));
            }
        }

        @Override
        public <T> T withMessages(Visit<T> exchange) throws InterruptedException {
            Node visitor = Node.here();
            try (LocalLocks locks = openAs(visitor)) {
                Optional<Problem> denied = new MessageFolder(locks.directory(), namespace, visitor.run()).problem();
                if (denied.isPresent()) {
                    throw new LocksUnavailableException(denied.get().toString(), null);
                }
                Messages nodes = Visitors.messages(locks);
                return exchange.with(nodes, locks.notes(), nodes.answerTime().orElseThrow());
            }
        }
    }

    @Override
    public String toString() {
        return "Lock files of this machine" + (directory == null ? "" : " in " + directory);
    }

    private static final class FileExplanation extends Explanation {
        FileExplanation(Stop stop) {
            super(LocalLocks.GUARANTEE, stop);
        }

        @Override
        public List<Case> cases() {
            return List.of(
                    cleanStop("The node is shut down", "as soon as the old copy has ended"),
                    crash(takeover(Mishap.CRASH) + " after the old copy is dead"),
                    frozenWithoutLease());
        }

        @Override
        public List<String> costs() {
            return List.of("Each key has one lock file, which every waiting process checks every 50 ms.");
        }

        @Override
        public List<String> assumptions() {
            return List.of("All processes must be on this machine, and use the same directory for the lock files.");
        }

        @Override
        public Map<String, @Nullable Object> facts() {
            Map<String, @Nullable Object> facts = super.facts();
            facts.put("longestLeaseMillis", null);
            facts.put("ledger", false);
            facts.put(
                    "cost",
                    Map.of("connections", 0, "statementsPerSecondRunning", 0, "statementsPerSecondStandingBy", 0));
            return facts;
        }
    }
}
