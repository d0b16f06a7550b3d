package dev.highlander.cli.agent;

import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.run.Surroundings;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * Starts a job as its user, and sends its output to the log and to the keeper.
 *
 * @param holds whether the term with a token still has the key
 */
record JobSurroundings(Host.Setup setup, Agent.Parts parts, Narrator narrator, LongPredicate holds)
        implements Surroundings {
    @Override
    public ProcessBuilder prepare(List<String> words) {
        return StartScript.shell(setup.prefix(), words);
    }

    @Override
    public Handover handover() throws IOException {
        return new StartScript(setup.directory(), setup.present());
    }

    /**
     * Another user gets a pipe instead of the agent's streams, with which it could read root's terminal or truncate the log. A
     * process copies from that pipe, because Java would close it at the script's end, and so break the script's background work.
     */
    @Override
    public Process startLogged(ProcessBuilder script) throws IOException {
        if (setup.relay().isEmpty()) {
            return script.start();
        }
        Process relay = StartScript.bare(setup.relay())
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.INHERIT)
                .start();
        try {
            File pipe = new File("/proc/" + relay.pid() + "/fd/0");
            return script.redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.appendTo(pipe))
                    .start();
        } finally {
            relay.getOutputStream().close();
        }
    }

    @Override
    public boolean capturesOutput() {
        return true;
    }

    @Override
    public OutputStream output(Map<String, String> variables) {
        long token = Long.parseLong(variables.getOrDefault("HIGHLANDER_TOKEN", "0"));
        OutputStream kept = parts.keeper().started(setup.job(), token, () -> holds.test(token));
        return new JobOutput(setup.job().key().toString(), parts.log(), narrator::say, kept, System::nanoTime);
    }

    /** Completes when the output so far is kept. */
    CompletableFuture<?> flush() {
        return parts.keeper().flush(setup.job().key());
    }
}
