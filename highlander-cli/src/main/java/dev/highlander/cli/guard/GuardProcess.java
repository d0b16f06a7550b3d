package dev.highlander.cli.guard;

import dev.highlander.cli.run.Program;
import dev.highlander.time.Time;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The process of a guard, with pipes for orders and answers, one per line. If {@code setsid} exists, the guard has its own
 * session. Then neither a terminal's signals nor a stop of the process group reach it.
 */
final class GuardProcess {
    /** The guard's name in a list of processes. */
    static final String NAME = "highlander-guard";

    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    private static final long LAST_WORDS_MILLIS = 200;
    private static final long END_SECONDS = 2;

    private final Process process;
    private final OutputStream orders;
    private final boolean ownSession;
    private final CompletableFuture<String> able = new CompletableFuture<>();
    private final CompletableFuture<@Nullable Void> heard = new CompletableFuture<>();
    private final CompletionStage<@Nullable Void> ended;

    private GuardProcess(Process process, boolean ownSession, Consumer<String> answers) {
        this.process = process;
        this.orders = process.getOutputStream();
        this.ownSession = ownSession;
        // Wait for the reader first: the guard's last answer may explain its exit.
        this.ended = process.onExit()
                .thenCompose(_ -> heard.completeOnTimeout(null, LAST_WORDS_MILLIS, TimeUnit.MILLISECONDS))
                .thenRun(() -> able.complete("unable it ended at once"));
        Time.system().fork(NAME, () -> read(answers));
    }

    /**
     * Starts a guard.
     *
     * @param words the program and its arguments
     * @param prepare completes the builder, whose environment has only a path and a locale
     * @param answers receives each line but the first
     */
    static GuardProcess start(
            List<String> words,
            Map<String, String> environment,
            Function<ProcessBuilder, ProcessBuilder> prepare,
            Consumer<String> answers)
            throws IOException {
        Optional<Path> setsid = Program.find("setsid", environment);
        List<String> all = new ArrayList<>();
        setsid.ifPresent(path -> all.add(path.toString()));
        all.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(all).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().put("PATH", environment.getOrDefault("PATH", "/bin:/usr/bin"));
        builder.environment().put("LC_ALL", "C");
        return new GuardProcess(prepare.apply(builder).start(), setsid.isPresent(), answers);
    }

    /**
     * Waits for the guard's first line, {@code able …}, and returns the rest of that line.
     *
     * @throws IOException if the guard can't work here or does not answer; it is killed then
     */
    String awaitAble() throws IOException, InterruptedException {
        String answer;
        try {
            answer = able.get(Program.START_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException _) {
            answer = "unable it does not answer";
        }
        if (!answer.equals("able") && !answer.startsWith("able ")) {
            process.destroyForcibly();
            throw new IOException(answer.startsWith("unable ") ? answer.substring(7) : answer);
        }
        return answer.substring(4).strip();
    }

    private void read(Consumer<String> answers) {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!able.complete(line)) {
                    answers.accept(line);
                }
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "The guard process no longer answers.", e);
        } finally {
            heard.complete(null);
        }
    }

    /** Completes when the guard has ended and all its answers are delivered. */
    CompletionStage<@Nullable Void> ended() {
        return ended;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    void order(String lines) {
        synchronized (orders) {
            try {
                orders.write((lines + "\n").getBytes(StandardCharsets.UTF_8));
                orders.flush();
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "The guard process has ended.", e);
            }
        }
    }

    /**
     * Closes the guard's input, as the death of this process would, and waits until the guard has killed the command and ended.
     */
    void strike() throws InterruptedException {
        try {
            orders.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "The guard process has ended.", e);
        }
        process.waitFor();
    }

    /** Kills the guard unless it ends soon. On a busy machine, its last order may wait behind many outdated deadlines. */
    void awaitEnd() {
        if (!Program.endsWithin(process, END_SECONDS)) {
            LOG.log(Level.DEBUG, "The guard process was killed, because it no longer read its commands.");
        }
    }

    @Override
    public String toString() {
        return process.pid() + (ownSession ? " in a session of its own" : " in this session, since there is no setsid");
    }
}
