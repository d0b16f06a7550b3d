package dev.highlander.internal.files;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Hold;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Notes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A process of another user, with the strictest umask. It executes one command on a directory of lock files for each line. */
final class OtherUser implements AutoCloseable {
    private static final String NOTE = "00000000-0000-0000-0000-000000000001";

    private final Process process;

    /** {@code classes} is a class path that the user may read. */
    OtherUser(int user, int ownGroup, int sharedGroup, Path classes) throws IOException {
        process = new ProcessBuilder(
                        "setpriv",
                        "--reuid=" + user,
                        "--regid=" + ownGroup,
                        "--groups=" + sharedGroup,
                        "sh",
                        "-c",
                        "umask 077; exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-cp",
                        classes.toString(),
                        OtherUser.class.getName())
                .directory(classes.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    void begin(String command, Path directory) throws IOException {
        Writer in = process.outputWriter(StandardCharsets.UTF_8);
        in.write(command + " " + directory + "\n");
        in.flush();
    }

    String result() throws IOException {
        return String.valueOf(process.inputReader(StandardCharsets.UTF_8).readLine());
    }

    String does(String command, Path directory) throws IOException {
        begin(command, directory);
        return result();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    public static void main(String[] args) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] words = line.split(" ", 2);
            try (LocalLocks locks = LocalLocks.open(Path.of(words[1]))) {
                System.out.println(execute(words[0], locks));
            } catch (Exception e) {
                System.out.println(e);
            }
        }
    }

    private static Object execute(String command, LocalLocks locks) throws Exception {
        Notes notes = locks.notes().orElseThrow();
        return switch (command) {
            case "take" -> take(locks);
            case "list" -> locks.keyDirectory().orElseThrow().read();
            case "load" -> load(notes);
            case "write" ->
                notes.replace(NOTE, load(notes), load(notes) + "x")
                        .toCompletableFuture()
                        .get();
            case "count" -> count(notes);
            case "record" -> record(locks.jobRecords());
            case "history" ->
                new FileService(Namespace.DEFAULT, locks.directory())
                        .visit()
                        .withJobRecords(records -> records.absence()
                                .map(Condition.Problem::code)
                                .orElseGet(() -> records.readAll().getOrDefault(NOTE, "")));
            case "say" -> say(locks.directory());
            default -> throw new IllegalArgumentException(command);
        };
    }

    private static String load(Notes notes) throws Exception {
        return notes.load().toCompletableFuture().get().orElseThrow().getOrDefault(NOTE, "");
    }

    /** Makes the note longer by fifty characters, one at a time. */
    private static String count(Notes notes) throws Exception {
        for (int written = 0; written < 50; ) {
            String seen = load(notes);
            written +=
                    notes.replace(NOTE, seen, seen + "x").toCompletableFuture().get() ? 1 : 0;
        }
        return "counted";
    }

    /** Makes a job's record longer by fifty characters, one at a time. */
    private static String record(JobRecords records) {
        for (int written = 0; written < 50 && records.absence().isEmpty(); ) {
            String seen = records.read(List.of(NOTE)).getOrDefault(NOTE, "");
            written += records.replace(NOTE, seen, seen + "x") ? 1 : 0;
        }
        return records.absence().map(Object::toString).orElse("recorded");
    }

    private static String say(Path directory) throws InterruptedException {
        return new FileService(Namespace.DEFAULT, directory).visit().withMessages((nodes, notes, timeout) -> {
            CompletableFuture<String> heard = new CompletableFuture<>();
            nodes.listen(heard::complete);
            nodes.send("heard");
            return heard.completeOnTimeout("silence", 30, TimeUnit.SECONDS).join();
        });
    }

    /** Returns "granted", or the problem that refuses the key. */
    private static String take(LocalLocks locks) throws Exception {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        CompletableFuture<Hold> held = new CompletableFuture<>();
        locks.listen(condition -> {
            if (condition.phase() == Condition.Phase.REFUSED) {
                outcome.complete(condition.problem().orElseThrow().toString());
            }
        });
        locks.notes().orElseThrow().listen(all -> {});
        Claim claim = locks.claim(Key.of("backup"), new Claimant() {
            @Override
            public void granted(Hold hold) {
                held.complete(hold);
                outcome.complete("granted");
            }

            @Override
            public void startable(Hold hold) {}

            @Override
            public void lost(Hold hold, Loss why) {}
        });
        String result = outcome.get(1, TimeUnit.MINUTES);
        for (Key key : List.of(Key.of("first"), Key.of("second"))) { // the claim has been tried after two round trips
            locks.holder(key).toCompletableFuture().get();
        }
        claim.withdraw();
        var _ = held.thenAccept(Hold::release);
        return held.isDone() ? "granted" : result;
    }
}
