package dev.highlander.cli.page;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Node;
import dev.highlander.page.internal.Source;
import dev.highlander.spi.Access;
import dev.highlander.spi.OutputStore;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the lock service as {@code highlander status} does. A reading never uses the connection that holds an agent's keys.
 *
 * @param folder finds the output of a job of this machine
 * @param agent the agent that serves the page, if there is one
 */
public record LockServiceSource(LockServiceClient place, Function<Key, OutputStore> folder, Optional<Highlander> agent)
        implements Source {
    @Override
    public Access open() {
        return ask(place::visit);
    }

    @Override
    public Optional<Locks> own() {
        return agent.map(Highlander::locks);
    }

    /** An agent may start and stop its own jobs, even where a visitor has no way to prove that right. */
    @Override
    public Receipt request(Request request) throws InterruptedException {
        if (agent.isPresent()
                && (request.action() == Request.Action.RUN_NOW || request.action() == Request.Action.STOP)) {
            return agent.get().request(request);
        }
        return ask(() -> place.request(request, "the page on " + Node.here().lastingName(), false));
    }

    @Override
    public Optional<LastOutput> output(Key key, String job) {
        return ask(() -> place.output(key)).or(() -> LastOutput.read(folder.apply(key), key));
    }

    private static <T> T ask(Supplier<T> question) {
        try {
            return question.get();
        } catch (FailedException e) {
            throw new LocksUnavailableException(String.valueOf(e.getMessage()), e);
        }
    }
}
