package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.NeedsUnix;
import dev.highlander.cli.log.LogFormat;
import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.supervisor.Exit;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A run must add its listeners before it claims its key, because its thread may pause in between. Otherwise the log, {@code /ready}
 * and the script of {@code --on-change} miss the start of the command.
 */
@NeedsUnix
class RunListenersTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String STARTER = "starter of the run";

    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private volatile boolean claimed;

    @Test
    void all_hear_of_a_command_that_starts_while_the_thread_of_the_run_pauses(@TempDir Path directory)
            throws Exception {
        Path changes = directory.resolve("changes");
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        Narrator narrator = new Narrator(new PrintStream(log, true), false, LogFormat.TEXT, Map.of(), false);
        Launch launch = new Launch("job", List.of("job"), new Inherited(Set.of()), "");
        ChangeHook hook = new ChangeHook("echo $HIGHLANDER_CHANGE >>" + changes, launch, narrator);
        StubCommand command = new StubCommand();
        Run run = new Run(
                pausingAfterTheClaim(LocalLocks.open(directory.resolve("locks"))),
                Key.of("job"),
                hook.around(term -> command),
                new Run.Options(
                        new ChildOptions(),
                        new JobOptions(),
                        Optional.of(hook),
                        Optional.empty(),
                        new ServiceManager(Map.of(), narrator),
                        null,
                        highlander -> highlander,
                        false),
                launch,
                narrator);
        StatusServer server = StatusServer.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        run.answerAt(server, new Namespace("test"));
        FutureTask<Integer> status = new FutureTask<>(() -> run.run(Duration.ZERO));

        new Thread(status, STARTER).start();
        try {
            await().atMost(TIMEOUT)
                    .until(() -> log.toString(Charset.defaultCharset()).contains("running job"));
            await("the pause").atMost(TIMEOUT).until(() -> resumed.getNumberOfDependents() > 0);
            await("/ready").atMost(TIMEOUT).until(() -> statusOfReady(server) == 200);
        } finally {
            resumed.complete(null);
            command.end.complete(Exit.completed().withStatus(0));
        }

        assertThat(status).succeedsWithin(TIMEOUT).isEqualTo(0);
        assertThat(Files.readAllLines(changes)).containsExactly("waiting", "started", "ended");
    }

    private static int statusOfReady(StatusServer server) throws IOException {
        URI ready = URI.create(server.address() + "/ready");
        HttpURLConnection connection = (HttpURLConnection) ready.toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private Locks pausingAfterTheClaim(Locks real) {
        Time time = watch(
                Time.class, real.time(), (method, result) -> result instanceof Agenda one ? pausing(one) : result);
        return watch(Locks.class, real, (method, result) -> {
            if (method.equals("claim")) {
                claimed = true;
            }
            return method.equals("time") ? time : result;
        });
    }

    /** The starter waits for the work that it hands over, and pauses if that has claimed the key. */
    private Agenda pausing(Agenda real) {
        return watch(Agenda.class, real, (method, result) -> {
            if (method.equals("execute") && Thread.currentThread().getName().equals(STARTER) && !resumed.isDone()) {
                CompletableFuture.runAsync(() -> {}, real::execute).join();
                if (claimed) {
                    resumed.join();
                }
            }
            return result;
        });
    }

    /** {@code after} gets the name and the result of each call, and returns what the caller gets. */
    private static <T> T watch(Class<T> type, T real, BiFunction<String, Object, Object> after) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> after.apply(method.getName(), method.invoke(real, arguments))));
    }
}
