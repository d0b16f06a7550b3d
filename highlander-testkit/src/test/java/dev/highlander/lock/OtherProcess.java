package dev.highlander.lock;

import dev.highlander.testkit.ManualTime;
import dev.highlander.testlog.LogOfFailures;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A process, or a part of this one that has its own copies of all classes, which holds a key or says who does. */
public final class OtherProcess implements AutoCloseable {
    private final Process process;
    private final BufferedReader out;

    private OtherProcess(Process process) {
        this.process = process;
        this.out = process.inputReader(StandardCharsets.UTF_8);
    }

    /** One that claims {@code key} until it is told to end, or killed. */
    static OtherProcess holding(Path directory, String key) throws IOException {
        return start("hold", directory, key);
    }

    /** What a process of its own says about the holder of {@code key}. */
    static String asked(Path directory, String key) throws IOException {
        try (OtherProcess process = asking(directory)) {
            return process.ask(key);
        }
    }

    /** One that can be {@linkplain #ask asked} who holds a key. */
    static OtherProcess asking(Path directory) throws IOException {
        return start("ask", directory, "");
    }

    /** Who holds {@code key}, as seen by that process now. */
    String ask(String key) throws IOException {
        Writer in = process.outputWriter(StandardCharsets.UTF_8);
        in.write(key + "\n");
        in.flush();
        return line();
    }

    private static OtherProcess start(String mode, Path directory, String key) throws IOException {
        return new OtherProcess(new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OtherProcess.class.getName(),
                        mode,
                        directory.toString(),
                        key)
                .redirectError(LogOfFailures.ofChild())
                .start());
    }

    /** Its next line; null when it has ended. */
    String line() throws IOException {
        return out.readLine();
    }

    /** Lets it release the key and end. */
    void end() throws IOException {
        process.getOutputStream().close();
    }

    void kill() {
        process.destroyForcibly();
    }

    @Override
    public void close() throws IOException {
        end();
        try {
            if (!process.waitFor(120, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[1]);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        if (args[0].equals("ask")) {
            try (LocalLocks locks = LocalLocks.open(directory)) {
                for (String key = in.readLine(); key != null; key = in.readLine()) {
                    System.out.println(locks.holder(Key.of(key))
                            .toCompletableFuture()
                            .get()
                            .map(Holder::node)
                            .orElse("nobody"));
                }
            }
            return;
        }
        AutoCloseable held = hold(directory.toString(), List.of(args[2]), System.out::println);
        while (in.readLine() != null) {
            // until it is closed
        }
        held.close();
    }

    /** All classes once more, for a second copy of them in this process. */
    static URLClassLoader copyOfAllClasses() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(
                urls.toArray(URL[]::new), ClassLoader.getSystemClassLoader().getParent());
    }

    /**
     * All that a lock service does to lock files, in more than an hour of its own clock, while {@code key} is another's. In
     * terms of the JDK alone, to be called across class loaders.
     */
    public static void maintain(String directory, String key) {
        ManualTime time = ManualTime.create();
        LocalLocks locks =
                LocalLocks.builder().directory(Path.of(directory)).time(time).open();
        List<Hold> holds = new ArrayList<>();
        Claimant claimant = new Claimant() {
            @Override
            public void granted(Hold hold) {
                holds.add(hold);
            }

            @Override
            public void startable(Hold hold) {}

            @Override
            public void lost(Hold hold, Loss why) {}
        };
        List<Claim> claims = List.of(locks.claim(Key.of(key), claimant), locks.claim(Key.of("another"), claimant));
        var _ = List.of(locks.holder(Key.of(key)), listKeys(locks, time));
        time.advance(Duration.ofMinutes(61));
        if (holds.size() != 1) {
            throw new IllegalStateException(holds.size() + " keys were granted, not one.");
        }
        claims.forEach(Claim::withdraw);
        holds.forEach(Hold::release);
        time.runUntilIdle();
        locks.close();
        time.runUntilIdle();
    }

    /** In terms of the JDK alone, to be called across class loaders. Tells the token of each grant, and problems. */
    public static AutoCloseable hold(String directory, List<String> keys, Consumer<String> told) {
        LocalLocks locks = LocalLocks.builder()
                .directory(Path.of(directory))
                .node(Node.named("other"))
                .open();
        Subscription problems = locks.listen(condition -> told.accept(condition.toString()));
        List<Hold> holds = new CopyOnWriteArrayList<>();
        Claimant claimant = new Claimant() {
            @Override
            public void granted(Hold hold) {
                holds.add(hold);
            }

            @Override
            public void startable(Hold hold) {
                told.accept(Long.toString(hold.token()));
            }

            @Override
            public void lost(Hold hold, Loss why) {
                told.accept(why.toString());
            }
        };
        List<Claim> claims =
                keys.stream().map(key -> locks.claim(Key.of(key), claimant)).toList();
        keys.forEach(key -> locks.holder(Key.of(key)).toCompletableFuture().join());
        return () -> {
            claims.forEach(Claim::withdraw);
            holds.forEach(Hold::release);
            problems.close();
            locks.close();
        };
    }

    /** Reads the directory on another thread, because the reading waits for work that only a turn of {@code time} runs. */
    @SuppressWarnings("ThreadPriorityCheck")
    static List<KeyDirectory.Entry> listKeys(LocalLocks locks, ManualTime time) {
        FutureTask<List<KeyDirectory.Entry>> reading =
                new FutureTask<>(locks.keyDirectory().orElseThrow()::read);
        new Thread(reading).start();
        while (!reading.isDone()) {
            time.runUntilIdle();
            Thread.yield();
        }
        try {
            return reading.get();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
