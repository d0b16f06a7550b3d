package dev.highlander.lock;

import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.highlander.testkit.LocksContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

@Tag("slow")
class LocalLocksContractTest {
    /** Nested, so that its tests run beside each other, but not beside those of other classes. */
    @Nested
    @Execution(CONCURRENT)
    class InOneDirectory extends LocksContract {
        @TempDir
        Path parent;

        @Override
        protected Set<Ability> expectedAbilities() {
            return EnumSet.complementOf(EnumSet.of(Ability.OUTPUT));
        }

        @Override
        protected Locks open(String node, Namespace namespace) {
            return LocalLocks.builder()
                    .directory(parent.resolve("locks"))
                    .namespace(namespace)
                    .node(Node.named(node))
                    .open();
        }

        /** The directory goes away, as a network drive may. */
        @Override
        protected Optional<Outage> outage() {
            return Optional.of(new Outage() {
                @Override
                public void begin() throws IOException {
                    Files.move(parent.resolve("locks"), parent.resolve("away"));
                }

                @Override
                public void end() throws IOException {
                    Files.move(parent.resolve("away"), parent.resolve("locks"));
                }
            });
        }

        /** Each grant waits for the disk, which other tests keep busy. */
        @Override
        protected Duration patience() {
            return Duration.ofMinutes(2);
        }

        /** How often each key is taken in the stress tests. The default is 40. */
        @Override
        protected int turns() {
            return Boolean.getBoolean("highlander.thorough") ? 200 : super.turns();
        }
    }
}
