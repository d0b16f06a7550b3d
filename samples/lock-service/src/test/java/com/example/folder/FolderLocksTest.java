package com.example.folder;

import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.testkit.LocksContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

class FolderLocksTest extends LocksContract {
    private Path folder;

    @BeforeEach
    void createFolder(@TempDir Path temporary) throws IOException {
        folder = Files.createDirectory(temporary.resolve("locks"));
    }

    @Override
    protected Set<Ability> expectedAbilities() {
        return Set.of(Ability.DIRECTORY);
    }

    @Override
    protected Locks open(String node, Namespace namespace) {
        LockSettings settings = LockSettings.of("folder:" + folder).namespace(namespace);
        return LockServices.of(Context.PLAIN).find(settings).open(Node.named(node), Lease.DEFAULT);
    }

    /** Each turn may wait for a poll. */
    @Override
    protected int turns() {
        return 10;
    }

    @Override
    protected Optional<Outage> outage() {
        Path away = folder.resolveSibling("away");
        return Optional.of(new Outage() {
            @Override
            public void begin() throws IOException {
                Files.move(folder, away);
            }

            @Override
            public void end() throws IOException {
                Files.move(away, folder);
            }
        });
    }
}
