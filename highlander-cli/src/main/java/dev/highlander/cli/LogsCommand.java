package dev.highlander.cli;

import dev.highlander.cli.agent.OutputFiles;
import dev.highlander.cli.agent.OutputFiles.Kept;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.log.Terminal;
import dev.highlander.cli.place.Place;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "logs",
        customSynopsis = "highlander logs KEY [--locks URL] [OPTIONS]%n",
        header = "Prints the end of the output of an agent's job.",
        description = {
            "An agent keeps the last 64 kB of each job's last start in a file on its machine. If the job has last run on"
                    + " another machine, this command names that machine. Only the agent's user and root can read the files.%n",
        },
        exitCodeList = {
            "0:the output is on standard output",
            "1:the output is on another machine, or was not kept",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked",
            "70:a bug in highlander",
        },
        footer = {"  highlander logs backup"})
final class LogsCommand extends PlaceCommand {
    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key of the job.")
    private @Nullable Key key;

    @Mixin
    private final OutputFiles outputs = new OutputFiles();

    /** The latest start that the lock service knows of. */
    private record Start(String node, OptionalLong token) {
        boolean isLaterThan(Kept output) {
            return token.isPresent() ? token.getAsLong() > output.token() : !node.equals(output.node());
        }
    }

    @Override
    public Integer call() {
        Key wanted = key;
        if (wanted == null) {
            throw FailedException.usage("There is no key. Give the key of a job.");
        }
        Place place = place();
        Path file = OutputFiles.file(outputs.directory(environment), where.namespace(), wanted);
        Kept kept = read(file).orElse(null);
        Start latest = null;
        try {
            latest = latest(place, wanted).orElse(null);
        } catch (FailedException e) {
            if (kept == null) {
                throw e;
            }
            tell("WARN", "Another machine may have a later output. " + e.getMessage());
        }
        if (latest != null && (kept == null || latest.isLaterThan(kept))) {
            tell(
                    "ERROR",
                    "The job " + wanted + " has last started on " + latest.node + ", and " + file.getParent()
                            + " does not have that output. Run this command on that machine, as the agent's user or as root.");
            return ExitStatus.NOT_HELD;
        }
        if (kept == null) {
            tell(
                    "ERROR",
                    "No run of " + wanted + " is known, and " + file.getParent()
                            + " has no output of it. 'highlander status' lists the jobs.");
            return ExitStatus.NOT_HELD;
        }
        tell(
                "INFO",
                "The output of " + wanted + " on " + kept.node() + ", started at "
                        + kept.began().truncatedTo(ChronoUnit.SECONDS)
                        + (kept.bytes().length == 0 ? ", is empty." : ":"));
        print(kept.bytes());
        return ExitStatus.OK;
    }

    private static Optional<Kept> read(Path file) {
        try {
            return OutputFiles.read(file);
        } catch (IOException e) {
            throw new FailedException(
                    ExitStatus.NOT_HELD,
                    "The file " + file + " can't be read (" + e
                            + "). Run this command as the agent's user or as root.");
        }
    }

    /** A scheduled job has a history. A daemon has only its holder. */
    private static Optional<Start> latest(Place place, Key key) {
        List<JobStatus> jobs =
                place.history().only(Optional.of(key), Optional.empty()).jobs();
        if (!jobs.isEmpty()) {
            return jobs.get(0).history().stream()
                    .filter(run -> run.began().isPresent())
                    .findFirst()
                    .map(run -> new Start(run.node(), OptionalLong.of(run.token())));
        }
        return place.keys().stream()
                .filter(entry -> place.isAbout(key, entry))
                .flatMap(entry -> entry.holder().stream())
                .findFirst()
                .map(holder -> new Start(holder.node(), holder.token()));
    }

    /** A terminal would obey the escape sequences in a job's output. */
    private void print(byte[] bytes) {
        if (Terminal.isStandardOutput(environment)) {
            out.print(PrintableText.stack(new String(bytes, StandardCharsets.UTF_8)));
        } else {
            out.write(bytes, 0, bytes.length);
        }
        out.flush();
    }
}
