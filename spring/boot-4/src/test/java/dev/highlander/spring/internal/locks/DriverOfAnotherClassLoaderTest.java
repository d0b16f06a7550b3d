package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Locks;
import dev.highlander.postgres.PostgresLocks;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.Driver;

/**
 * In an application server, and in the dev mode of Quarkus, the class loader of the driver does not see the application's. It is
 * tested here because the drivers of the two lines of Boot differ: the one of 3.5 asks no other class loader.
 */
@Tag("thorough")
final class DriverOfAnotherClassLoaderTest {
    private static URL placeOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private final ClassLoader before = Thread.currentThread().getContextClassLoader();

    @AfterEach
    void restore() {
        Thread.currentThread().setContextClassLoader(before);
    }

    @Test
    void a_node_connects_with_the_driver_of_another_class_loader() throws Exception {
        try (URLClassLoader server =
                        new URLClassLoader(new URL[] {placeOf(Driver.class)}, ClassLoader.getPlatformClassLoader());
                URLClassLoader application = new URLClassLoader(
                        new URL[] {placeOf(Locks.class), placeOf(JdbcLocks.class), placeOf(PostgresLocks.class)},
                        server)) {
            Class<?> theirs = application.loadClass(PostgresLocks.class.getName());
            assertThat(theirs).isNotSameAs(PostgresLocks.class);
            Thread.currentThread().setContextClassLoader(server);
            AutoCloseable locks = (AutoCloseable) theirs.getMethod("connect", String.class)
                    .invoke(null, PostgresServer.shared(18).url());
            try {
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> theirs.getMethod("condition")
                                .invoke(locks)
                                .toString()
                                .contains("READY"));
            } finally {
                locks.close();
            }
        }
    }
}
