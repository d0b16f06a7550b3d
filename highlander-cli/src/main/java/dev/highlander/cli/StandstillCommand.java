package dev.highlander.cli;

import dev.highlander.Compliance;
import dev.highlander.Standstill.Kind;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.place.Place;
import dev.highlander.cli.report.StatusSource;
import dev.highlander.internal.hint.Requester;
import dev.highlander.lock.Key;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** Begins or ends a drain or a pause, and reports the nodes that obey. */
abstract class StandstillCommand extends RequestCommand {
    private final Kind kind;
    private final boolean begins;
    private final String done;

    /**
     * @param begins false for a command that ends a standstill
     * @param done the words that follow the name in the message of success
     */
    private StandstillCommand(Kind kind, boolean begins, String done) {
        this.kind = kind;
        this.begins = begins;
        this.done = done;
    }

    /** A command that takes a node. */
    abstract static class OfNode extends StandstillCommand {
        @Parameters(arity = "0..1", paramLabel = "NODE", description = "The name of the node, or of its machine.")
        private String node = "";

        OfNode(boolean begins, String done) {
            super(Kind.NODE, begins, done);
        }

        @Override
        final String name() {
            return given(node, "node", "web-1");
        }
    }

    /** A command that takes a key. */
    abstract static class OfKey extends StandstillCommand {
        @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
        private @Nullable Key key;

        OfKey(boolean begins, String done) {
            super(Kind.KEY, begins, done);
        }

        @Override
        final String name() {
            return given(key == null ? "" : key.toString(), "key", "mail-relay");
        }
    }

    /** The name of the node or key that the user gave. */
    abstract String name();

    private static String given(String name, String what, String example) {
        if (name.isBlank()) {
            throw FailedException.usage("There is no " + what + ". Give one, such as " + example + ".");
        }
        return name;
    }

    @Override
    public Integer call() throws InterruptedException {
        String name = name();
        Place place = place();
        List<String> known = known(place, this::concerns).stream()
                .filter(node -> kind == Kind.KEY || isCalled(node, name))
                .toList();
        Compliance result = ask(place, name);
        tellWhoIsSilent(known, result.nodes());
        String shown = PrintableText.of(name);
        String nobody =
                "no node that answers " + (kind == Kind.NODE ? "is called " : "has to do with the key ") + shown;
        if (!result.busy().isEmpty()) {
            tell("ERROR", String.join(", ", result.busy()) + " did not stop everything within a minute");
            return ExitStatus.NOT_HELD;
        }
        if (result.nodes().isEmpty() && !result.lasting()) {
            tell("ERROR", nobody);
            return ExitStatus.NOT_HELD;
        }
        out.println(shown + " " + done + ".");
        if (result.nodes().isEmpty()) {
            tell("INFO", nobody + "; those that start later are told");
        } else if (begins && !result.lasting()) {
            tell(
                    "WARN",
                    "Nodes forget this when they restart"
                            + (place.isPeerToPeer()
                                    ? ", as in every peer cluster."
                                    : ". They remember it with a ledger and its table highlander_notes,"
                                            + " which \"highlander schema\" prints."));
        }
        return ExitStatus.OK;
    }

    private Compliance ask(Place place, String name) throws InterruptedException {
        try {
            return place.talk((nodes, notes, patience) -> begins
                    ? Requester.begin(nodes, notes, kind, name, asker(), patience)
                    : Requester.end(nodes, notes, kind, name, asker(), patience));
        } catch (IllegalStateException e) {
            throw new FailedException(ExitStatus.UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    private boolean concerns(StatusSource.Row row) {
        return kind == Kind.NODE || StatusCommand.isAbout(Key.parse(name()), where.namespace(), row.key());
    }

    /** Also matches {@code name:pid}, because a node without {@code --node} is named after its host and process id. */
    private static boolean isCalled(String node, String name) {
        return node.equals(name) || node.matches(Pattern.quote(name) + ":\\d+");
    }
}
