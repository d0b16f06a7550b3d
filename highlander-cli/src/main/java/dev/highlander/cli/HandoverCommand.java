package dev.highlander.cli;

import dev.highlander.Handover;
import dev.highlander.Handover.Outcome;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.place.Place;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** Asks nodes to hand a key over, and prints the result. */
abstract class HandoverCommand extends RequestCommand {
    static final Duration PATIENCE = Duration.ofMinutes(1);

    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable Key key;

    /** Sends the request. {@code asker} appears in the logs of the nodes. */
    abstract Handover ask(Messages nodes, Key wanted, String asker) throws InterruptedException;

    /** Returns the message for a handover by or to {@code node}. */
    abstract String done(String wanted, String node);

    /** Returns the message for a handover that failed. {@code known} are the nodes that hold the key or wait for it. */
    abstract String notDone(String wanted, Outcome why, List<String> known);

    @Override
    public Integer call() throws InterruptedException {
        Key wanted = key;
        if (wanted == null) {
            throw FailedException.usage("There is no key. Give one, such as mail-relay.");
        }
        Place place = place();
        List<String> known = known(place, row -> StatusCommand.isAbout(wanted, where.namespace(), row.key()));
        Handover handover = place.talk((nodes, notes, patience) -> ask(nodes, wanted, asker()));
        tellWhoIsSilent(known, handover.answered());
        String shown = PrintableText.of(wanted.toString());
        if (handover.outcome() == Outcome.DONE) {
            out.println(done(shown, handover.node().orElse("")));
            return ExitStatus.OK;
        }
        tell("ERROR", notDone(shown, handover.outcome(), known));
        return ExitStatus.NOT_HELD;
    }
}
