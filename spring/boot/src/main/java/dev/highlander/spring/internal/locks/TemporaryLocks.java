package dev.highlander.spring.internal.locks;

import dev.highlander.internal.settings.PlaceCheck;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.util.FileSystemUtils;

/** Opens lock files in a temporary directory, which is deleted with the application context. */
final class TemporaryLocks {
    private TemporaryLocks() {}

    static Locks open(Namespace namespace, Node node, ConfigurableListableBeanFactory beans) {
        Path directory;
        try {
            directory = Files.createTempDirectory("highlander-");
        } catch (IOException e) {
            throw new UncheckedIOException("A temporary directory for the locks can't be created.", e);
        }
        if (beans instanceof DefaultSingletonBeanRegistry registry) {
            // Registered before the locks, so Spring deletes the directory after it has closed them.
            registry.registerDisposableBean(directory.toString(), () -> FileSystemUtils.deleteRecursively(directory));
        }
        return PlaceCheck.skipped(
                LocalLocks.builder().directory(directory).namespace(namespace).node(node)::open);
    }
}
