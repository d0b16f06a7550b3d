package dev.highlander;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application server loads an application anew each time it is deployed, and runs out of memory if the JVM holds on to the earlier
 * ones. So no shutdown hook and no thread of the JDK may refer to an application that has closed all that it opened.
 */
@Tag("thorough")
class UndeployedApplicationTest {
    @TempDir
    Path directory;

    /** What is run in a JVM of its own. */
    static final class Server {
        private Server() {}

        public static void main(String[] args) throws Exception {
            ClassLoader application = new URLClassLoader(new URL[0]);
            Thread deployed = new Thread(() -> deploy(Path.of(args[0])));
            deployed.setContextClassLoader(application);
            deployed.start();
            deployed.join();

            for (Thread each : threadsOf(application)) {
                each.join(60_000);
            }
            System.out.println(hooks().toString() + threadsOf(application));
        }

        private static void deploy(Path directory) {
            ChildSpec relay = ChildSpec.task("relay", () -> new CountDownLatch(1).await());
            try (Locks locks = LocalLocks.open(directory);
                    Singleton singleton = Highlander.with(locks).start(relay);
                    Supervisor supervisor = oneForOne(relay).start()) {
                if (!singleton.awaitRunning(Duration.ofMinutes(2))) {
                    throw new IllegalStateException(supervisor + " runs, and " + singleton + " does not");
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        private static List<Thread> threadsOf(ClassLoader application) {
            return Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getContextClassLoader() == application)
                    .toList();
        }

        private static List<String> hooks() throws ReflectiveOperationException {
            Field hooks = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
            hooks.setAccessible(true);
            return ((Map<?, ?>) hooks.get(null))
                    .keySet().stream()
                            .map(hook -> ((Thread) hook).getName())
                            .filter(name -> name.startsWith("highlander"))
                            .toList();
        }
    }

    /** Deploys {@link Server} with a copy of Highlander among its own classes. */
    static final class Container {
        private Container() {}

        public static void main(String[] args) throws Exception {
            var _ = java.util.logging.Logger.getLogger("").getHandlers(); // its shutdown hook is the container's
            WeakReference<ClassLoader> undeployed = deploy(Path.of(args[0]));
            long end = System.nanoTime() + SECONDS.toNanos(30);
            while (undeployed.get() != null && System.nanoTime() < end) {
                System.gc();
            }
            System.out.println(undeployed.get() == null ? "collected" : "kept");
        }

        private static WeakReference<ClassLoader> deploy(Path directory) throws Exception {
            URL[] classes = {origin(Server.class), origin(Highlander.class)};
            ClassLoader application = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader());
            Method deploy = application.loadClass(Server.class.getName()).getDeclaredMethod("deploy", Path.class);
            deploy.setAccessible(true);
            deploy.invoke(null, directory);
            return new WeakReference<>(application);
        }

        private static URL origin(Class<?> type) {
            return type.getProtectionDomain().getCodeSource().getLocation();
        }
    }

    @Test
    void nothing_of_the_jvm_holds_on_to_what_is_closed() throws Exception {
        assertThat(run(Server.class)).isEqualTo("[][]");
    }

    @Test
    void an_application_that_brings_its_own_highlander_is_collected() throws Exception {
        assertThat(run(Container.class)).isEqualTo("collected");
    }

    private String run(Class<?> main) throws Exception {
        List<String> command = new ArrayList<>(ShutdownOfTheJvmTest.java(main));
        command.addAll(1, List.of("--add-opens", "java.base/java.lang=ALL-UNNAMED"));
        command.add(directory.toString());
        Process jvm = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String said = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(jvm.waitFor(120, SECONDS)).isTrue();
        return said.strip();
    }
}
