package dev.highlander.cli.agent;

import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.run.Surroundings;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;

/**
 * Starts a job as its user, and sends its output to the log and to the keeper.
 *
 * @param holds whether the term with a token still has the key
 * @param copied adds the copy for notices to the output of a start
 */
record JobProcessStarter(
        Host.Setup setup, Agent.Parts parts, Narrator narrator, LongPredicate holds, UnaryOperator<OutputStream> copied)
        implements Surroundings, JobNotices.Programs {
    @Override
    public ProcessBuilder prepare(List<String> words) {
        return StartScript.shell(setup, words);
    }

    @Override
    public EnvironmentFeed handover() throws IOException {
        return new StartScript(setup.directory(), setup.present(), new byte[0]);
    }

    /** Starts a program like a script of {@code on-change}, but with an input. No guard watches it. */
    @Override
    public Process startNotice(List<String> words, Map<String, String> facts, byte[] input) throws IOException {
        return start(words, facts, new StartScript(setup.directory(), setup.present(), input));
    }

    /** Needs neither the job's directory nor its file of variables, because their loss may be the failure to report. */
    @Override
    public Process startMail(List<String> words, byte[] text) throws IOException {
        return start(words, Map.of(), new StartScript(Path.of("/"), variables(), text));
    }

    /** The variables of the job, as far as they can be read. */
    private Map<String, String> variables() {
        try {
            return setup.present();
        } catch (IOException e) {
            narrator.warn("the mail is sent without the job's own variables. " + e.getMessage());
            return setup.variables();
        }
    }

    private Process start(List<String> words, Map<String, String> facts, StartScript variables) throws IOException {
        ProcessBuilder builder = prepare(words);
        builder.environment().putAll(facts);
        Process process = startLogged(builder);
        variables.to(process, facts);
        return process;
    }

    /**
     * Another user gets a pipe instead of the agent's streams, with which it could read root's terminal or truncate the log. A
     * process copies from that pipe, because Java would close it at the script's end, and so break the script's background work.
     */
    @Override
    public Process startLogged(ProcessBuilder script) throws IOException {
        if (!setup.changesUser()) {
            return script.start();
        }
        Process relay = StartScript.bare(setup.relay())
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.INHERIT)
                .start();
        try {
            File pipe = new File("/proc/" + relay.pid() + "/fd/0");
            giveToUser(pipe);
            return script.redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.appendTo(pipe))
                    .start();
        } finally {
            relay.getOutputStream().close();
        }
    }

    /** Only the owner of a pipe can open it anew, as {@code > /dev/stderr} does. */
    private void giveToUser(File pipe) {
        try {
            Files.setAttribute(
                    pipe.toPath(),
                    "unix:uid",
                    Integer.parseUnsignedInt(setup.user().uid()));
        } catch (IOException e) {
            narrator.warn("the job can't open /dev/stdout or /dev/stderr, because their owner can't be changed: " + e);
        }
    }

    /** Java closes its end of the pipe when the command ends, so background work needs another one. */
    @Override
    public InputStream outputOf(Process command) {
        File pipe = new File("/proc/" + command.pid() + "/fd/2"); // not 1, which the guard's wrapper redirects
        if (setup.changesUser()) {
            giveToUser(pipe);
        }
        if (setup.job().keepsBackground()) {
            try {
                InputStream lasting = new FileInputStream(pipe);
                command.getInputStream().close();
                return lasting;
            } catch (IOException e) {
                narrator.warn("the output of this run's background processes can't be captured: " + e.getMessage());
            }
        }
        return command.getInputStream();
    }

    @Override
    public boolean capturesOutput() {
        return true;
    }

    @Override
    public OutputStream output(Map<String, String> variables) {
        long token = Long.parseLong(variables.getOrDefault("HIGHLANDER_TOKEN", "0"));
        OutputStream kept = parts.keeper().started(setup.job(), token, () -> holds.test(token));
        return copied.apply(
                new JobOutput(setup.job().key().toString(), parts.log(), narrator::warn, kept, System::nanoTime));
    }

    /** Completes when the output so far is kept. */
    CompletableFuture<?> flush() {
        return parts.keeper().flush(setup.job().key());
    }
}
