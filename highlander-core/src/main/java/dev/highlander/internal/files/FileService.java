package dev.highlander.internal.files;

import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.LockService;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lock files of this machine.
 *
 * @param directory their directory, or null for this user's own
 */
record FileService(Namespace namespace, @Nullable Path directory) implements LockService {
    @Override
    public Locks open(Node node, Lease lease) {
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
                    cleanStop("It is stopped", "at once when it has ended"),
                    crash("when that is dead, within " + takeover(Mishap.CRASH)),
                    frozenWithoutLease());
        }

        @Override
        public List<String> costs() {
            return List.of("A file, which each waiting process checks every 50 ms. No connection.");
        }

        @Override
        public List<String> assumptions() {
            return List.of("All processes are on this machine, and use the same directory for the lock files.");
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
