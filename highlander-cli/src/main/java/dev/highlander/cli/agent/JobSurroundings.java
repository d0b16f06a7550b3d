package dev.highlander.cli.agent;

import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.run.Surroundings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Starts a job as its user, and sends its output to the log and to its file. */
record JobSurroundings(Host.Setup setup, Agent.Parts parts, Narrator narrator) implements Surroundings {
    @Override
    public ProcessBuilder prepare(List<String> words) throws IOException {
        return setup.prepare(words);
    }

    @Override
    public boolean capturesOutput() {
        return true;
    }

    @Override
    public OutputStream output(Map<String, String> variables) {
        String node = parts.locks().node().name();
        long token = Long.parseLong(variables.getOrDefault("HIGHLANDER_TOKEN", "0"));
        Instant began = Instant.now();
        Path file = file();
        Consumer<Supplier<byte[]>> keeper =
                end -> parts.keeper().changed(file, () -> new OutputFiles.Kept(node, token, began, end.get()));
        return new JobOutput(
                setup.job().key().toString(),
                parts.log(),
                narrator::say,
                setup.job().keepsOutput() ? keeper : null,
                System::nanoTime);
    }

    /** Completes when the output so far is in its file. */
    CompletableFuture<?> flush() {
        return parts.keeper().flush(file());
    }

    private Path file() {
        return OutputFiles.file(
                parts.outputDirectory(), parts.namespace(), setup.job().key());
    }
}
