package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Term;
import dev.highlander.cli.NeedsUnix;
import dev.highlander.cli.log.LogFormat;
import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Key;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.StopReason;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script that switches traffic must survive a failed request, or the traffic would lead nowhere from then on. */
@NeedsUnix
@Tag("slow")
class ChangeHookTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Narrator narrator =
            new Narrator(new PrintStream(OutputStream.nullOutputStream()), false, LogFormat.TEXT, Map.of(), false);

    @TempDir
    private Path directory;

    @AfterEach
    void closeNarrator() {
        narrator.close();
    }

    @Test
    void a_script_that_asks_for_it_is_repeated_until_a_newer_change() throws Exception {
        Path log = Files.createFile(directory.resolve("log"));
        ChangeHook hook = hook("echo $HIGHLANDER_NODE >>" + log + "; exit 75");

        hook.begin(Key.of("job"), "older");
        hook.begin(Key.of("job"), "newer");

        await().atMost(TIMEOUT).until(() -> Files.readAllLines(log).size() >= 3);
        hook.close();
        assertThat(Files.readAllLines(log)).startsWith("older", "newer", "newer");
    }

    @Test
    void the_winner_of_a_conflict_speaks_at_once_and_after_the_losers_scripts() throws Exception {
        Path log = Files.createFile(directory.resolve("log"));
        ChangeHook hook = hook("echo $HIGHLANDER_CHANGE $HIGHLANDER_REASON >>" + log);
        Child child = hook.around(term -> new StubCommand()).start(term(true));
        assertThat(child.started()).succeedsWithin(TIMEOUT);

        hook.wonConflict(Duration.ofMillis(50));

        await().atMost(TIMEOUT).until(() -> Files.readAllLines(log).size() == 3);
        hook.close();
        assertThat(Files.readAllLines(log)).containsExactly("started", "started conflict", "started conflict");
    }

    @Test
    void a_node_that_has_lost_its_key_reports_no_start() throws Exception {
        Path log = Files.createFile(directory.resolve("log"));
        ChangeHook hook = hook("echo $HIGHLANDER_CHANGE >>" + log);
        Child child = hook.around(term -> new StubCommand()).start(term(false));

        child.kill(StopReason.LOST);

        await().atMost(TIMEOUT).until(() -> Files.readAllLines(log).contains("ended"));
        hook.close();
        assertThat(Files.readAllLines(log)).containsExactly("ended");
    }

    private ChangeHook hook(String script) {
        return new ChangeHook(script, new Launch("job", List.of("job"), new Inherited(Set.of()), ""), narrator);
    }

    private static Term term(boolean held) {
        Map<String, Object> answers = Map.of("key", Key.of("job"), "node", "a", "token", 1L, "isHeld", held);
        return (Term) Proxy.newProxyInstance(
                Term.class.getClassLoader(),
                new Class<?>[] {Term.class},
                (proxy, method, arguments) -> answers.get(method.getName()));
    }
}
