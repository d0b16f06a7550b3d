package com.example.folder;

import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider;
import dev.highlander.spi.ServiceUrl;
import java.nio.file.Path;

/** Provides the URLs {@code folder:///directory}. The file in {@code META-INF/services} names this class. */
public final class FolderProvider implements LockServiceProvider {
    @Override
    public String name() {
        return "folder";
    }

    @Override
    public String example() {
        return "folder:///srv/locks";
    }

    @Override
    public LockService configure(LockSettings settings, Context context) {
        String path = ServiceUrl.of(settings, this).location().replaceFirst("^///", "/");
        if (path.startsWith("//") || !Path.of(path).isAbsolute()) {
            throw new IllegalArgumentException(
                    "The folder \"" + path + "\" is not an absolute path. Write a URL such as " + example() + ".");
        }
        return new Service(new Folder(Path.of(path), settings.namespace()));
    }

    private record Service(Folder folder) implements LockService {
        @Override
        public Locks open(Node node, Lease lease) {
            return new FolderLocks(folder, node, lease);
        }

        @Override
        public Guarantee guarantee(Lease lease) {
            return Contender.guarantee(lease);
        }

        /** A visitor reads the folder directly. This lock service has only keys, so the other parts keep their defaults. */
        @Override
        public Access visit() {
            return () -> folder;
        }

        @Override
        public String toString() {
            return folder.toString();
        }
    }
}
