package dev.highlander.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.files.LockFile;
import dev.highlander.testkit.ManualTime;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process silently loses its lock on a file when it closes any descriptor of that file, as it might when it gives the file a new
 * time. So another process checks the lock after each thing that a holder's process does to lock files.
 */
@Tag("thorough")
class LockFileMaintenanceTest {
    private static final Key KEY = Key.of("mail-relay");

    @TempDir
    Path directory;

    private final ManualTime time = ManualTime.create();
    private LocalLocks locks;
    private OtherProcess outside;
    private Claim claim;
    private Hold hold;

    @BeforeEach
    void hold_the_key() throws Exception {
        locks = LocalLocks.builder()
                .directory(directory)
                .node(Node.named("us"))
                .time(time)
                .open();
        outside = OtherProcess.asking(directory);
        claim = locks.claim(KEY, new Claimant() {
            @Override
            public void granted(Hold granted) {
                hold = granted;
            }

            @Override
            public void startable(Hold startable) {}

            @Override
            public void lost(Hold lost, Loss why) {}
        });
        time.runUntilIdle();
        assertThat(outside.ask("mail-relay")).isEqualTo("us");
    }

    @AfterEach
    void let_go() throws Exception {
        outside.close();
        claim.withdraw();
        hold.release();
        time.runUntilIdle();
        locks.close();
    }

    @Test
    void the_file_gets_a_new_time_each_hour_and_stays_locked() throws Exception {
        Path file = directory.resolve(LockFile.name(Namespace.DEFAULT, KEY));
        String before = outside("cat", file.toString());
        outside("touch", "-d", "2001-01-01", file.toString());

        time.advance(Duration.ofMinutes(61));

        assertThat(Files.getLastModifiedTime(file).toInstant()).isAfter(Instant.parse("2026-01-01T00:00:00Z"));
        assertThat(outside("cat", file.toString())).isEqualTo(before);
        assertThat(outside.ask("mail-relay")).isEqualTo("us");
    }

    @Test
    void questions_cost_no_lock() throws Exception {
        assertThat(locks.holder(KEY)).isNotNull();
        assertThat(OtherProcess.listKeys(locks, time)).isNotEmpty();

        assertThat(outside.ask("mail-relay")).isEqualTo("us");
    }

    @Test
    void another_service_of_the_same_process_costs_no_lock() throws Exception {
        OtherProcess.maintain(directory.toString(), "mail-relay");

        assertThat(outside.ask("mail-relay")).isEqualTo("us");
    }

    @Test
    void another_class_loaders_copy_costs_no_lock() throws Exception {
        try (URLClassLoader loader = OtherProcess.copyOfAllClasses()) {
            Class<?> copy = loader.loadClass(OtherProcess.class.getName());
            assertThat(copy).isNotSameAs(OtherProcess.class);
            copy.getMethod("maintain", String.class, String.class).invoke(null, directory.toString(), "mail-relay");
        }

        assertThat(outside.ask("mail-relay")).isEqualTo("us");
    }

    @Test
    void class_loaders_that_make_the_same_files_at_once_cost_each_other_no_lock() throws Exception {
        List<String> keys = IntStream.range(0, 500).mapToObj(n -> "new-" + n).toList();
        BlockingQueue<String> granted = new LinkedBlockingQueue<>();
        Consumer<String> listener = granted::add;
        try (URLClassLoader loader = OtherProcess.copyOfAllClasses()) {
            Method theirs = loader.loadClass(OtherProcess.class.getName())
                    .getMethod("hold", String.class, List.class, Consumer.class);
            CompletableFuture<AutoCloseable> other = CompletableFuture.supplyAsync(() -> {
                try {
                    return (AutoCloseable) theirs.invoke(null, directory.toString(), keys, listener);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(e);
                }
            });
            AutoCloseable ours = OtherProcess.hold(directory.toString(), keys, listener);
            for (int i = 0; i < keys.size(); i++) {
                assertThat(granted.poll(60, TimeUnit.SECONDS)).as("a token").containsOnlyDigits();
            }
            for (String key : keys) {
                assertThat(outside.ask(key)).as(key).isEqualTo("other");
            }
            ours.close();
            other.get().close();
        }
    }

    /** What a command of another process prints: this one must not open lock files itself. */
    private static String outside(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }
}
