package dev.highlander.cli;

import dev.highlander.Request;
import dev.highlander.lock.Key;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends a request about one job. */
abstract class JobCommand extends RequestCommand {
    private final Function<Key, Request> ofOnlyJob;
    private final BiFunction<Key, String, Request> ofNamedJob;

    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable Key key;

    @Option(names = "--job", paramLabel = "NAME", order = 1, description = "The job, if the key has several.")
    private @Nullable String job;

    JobCommand(Function<Key, Request> ofOnlyJob, BiFunction<Key, String, Request> ofNamedJob) {
        this.ofOnlyJob = ofOnlyJob;
        this.ofNamedJob = ofNamedJob;
    }

    @Override
    final Request request() {
        return job == null ? ofOnlyJob.apply(given(key)) : ofNamedJob.apply(given(key), job);
    }
}
