package dev.highlander.page.internal;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.internal.access.NodeAccess;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.spi.Access;
import dev.highlander.spi.OutputStore;
import java.util.List;
import java.util.Optional;

/** Reads through the connection of an application's node. */
public record NodeSource(Highlander highlander) implements Source {
    @Override
    public Access open() throws InterruptedException {
        return NodeAccess.lasting(highlander.locks());
    }

    @Override
    public List<JobStatus> ownJobs() {
        return highlander.jobs();
    }

    @Override
    public Receipt request(Request request) throws InterruptedException {
        return highlander.request(request);
    }

    @Override
    public Optional<LastOutput> output(Key key, String job) {
        List<Singleton> own = singletonsOf(key);
        if (!own.isEmpty()) {
            return own.stream()
                    .flatMap(each -> ((OpenSingleton) each).lastTrace(job).stream())
                    .findFirst();
        }
        return OutputStore.beside(highlander.locks().jobRecords()).flatMap(store -> LastOutput.read(store, key));
    }

    @Override
    public Optional<LastOutput> failure(Key key) throws InterruptedException {
        return singletonsOf(key).isEmpty() ? Source.super.failure(key) : Optional.empty();
    }

    private List<Singleton> singletonsOf(Key key) {
        return highlander.singletons().stream()
                .filter(each -> each.key().normal().equals(key.normal()))
                .toList();
    }

    @Override
    public Optional<Locks> own() {
        return Optional.of(highlander.locks());
    }
}
