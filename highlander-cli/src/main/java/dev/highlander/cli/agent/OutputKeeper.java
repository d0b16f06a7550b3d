package dev.highlander.cli.agent;

import dev.highlander.cli.log.Narrator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the files of kept output on one thread, each at most once a second. So a slow disk blocks no job. */
final class OutputKeeper {
    private final Narrator narrator;
    private final Map<Path, Supplier<OutputFiles.Kept>> changed = new ConcurrentHashMap<>();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("highlander-keep-output"));
    private volatile @Nullable String problem;

    OutputKeeper(Narrator narrator) {
        this.narrator = narrator;
    }

    void changed(Path file, Supplier<OutputFiles.Kept> output) {
        if (changed.put(file, output) == null) {
            var unused = thread.schedule(() -> write(file), 1, TimeUnit.SECONDS);
        }
    }

    /** Writes a file now if it has changed. */
    CompletableFuture<?> flush(Path file) {
        return CompletableFuture.runAsync(() -> write(file), thread);
    }

    private void write(Path file) {
        Supplier<OutputFiles.Kept> output = changed.remove(file);
        if (output == null) {
            return;
        }
        try {
            OutputFiles.write(file, output.get());
            problem = null;
        } catch (IOException e) {
            String why = "the output of jobs can't be kept in " + file.getParent() + " (" + e
                    + "). Let the agent write there, or give --output-directory";
            if (problem == null) {
                narrator.say(why);
            }
            problem = why;
        }
    }

    /** Why the last write has failed. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }
}
