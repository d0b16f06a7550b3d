package dev.highlander.internal.hint;

import dev.highlander.Receipt;
import dev.highlander.Receipt.Outcome;
import dev.highlander.Request;
import dev.highlander.Request.Action;
import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.hint.MoveMessage.Contenders;
import dev.highlander.internal.hint.MoveMessage.Contends;
import dev.highlander.internal.hint.MoveMessage.Share;
import dev.highlander.internal.hint.RollCall.Answers;
import dev.highlander.internal.hint.StandstillMessage.Change;
import dev.highlander.internal.hint.StandstillMessage.Here;
import dev.highlander.internal.hint.StandstillMessage.Stand;
import dev.highlander.internal.hint.StandstillMessage.Standstills;
import dev.highlander.internal.hint.StandstillMessage.Subject;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Judges a drain, a pause or the end of one by the answers of the nodes, from before and after the request. There is no I/O.
 *
 * @param self the asker's own name as a node
 * @param survey the nodes and keys before the request
 * @param stored the stored records before the request
 */
record StandstillVerdict(Request request, String self, Survey survey, List<SharedRecord> stored) {
    static final String CUT_OFF =
            "This program does not hear its own messages, so no node can answer it. Check its connection to the lock service.";

    /** The most keys of a node for which a drain looks for a standby. */
    private static final int MOST_KEYS = 20;

    Subject subject() {
        boolean isNode = request.action() == Action.DRAIN || request.action() == Action.UNDRAIN;
        return new Subject(isNode ? Kind.NODE : Kind.KEY, request.name());
    }

    boolean begins() {
        return request.action() == Action.DRAIN || request.action() == Action.PAUSE;
    }

    private boolean isNode() {
        return subject().kind() == Kind.NODE;
    }

    /** Questions that nodes of 0.2.0 answer too. */
    List<String> questionsBefore() {
        List<Key> keys = isNode() ? keysToLeave() : List.of(Key.parse(request.name()));
        List<String> questions = new ArrayList<>(List.of(StandstillMessage.write(new Standstills())));
        questions.addAll(MoveMessage.write(keys.stream()
                .<MoveMessage>map(key -> new Contenders(key.normal()))
                .toList()));
        return questions;
    }

    List<String> questionsAfter() {
        return request.action() == Action.UNDRAIN ? List.of(StandstillMessage.write(new Standstills())) : List.of();
    }

    private List<Key> keysToLeave() {
        return survey.keys().stream()
                .filter(entry -> begins()
                        && entry.holder()
                                .filter(holder -> isCalled(holder.node()))
                                .isPresent())
                .map(Entry::key)
                .limit(MOST_KEYS)
                .toList();
    }

    private boolean isCalled(String node) {
        return Survey.isCalled(node, request.name());
    }

    /** Whether a living node, a stored term or an earlier request has the name. */
    boolean isKnown(Answers before) {
        String id = subject().id();
        return !before.concerned().isEmpty()
                || stored.stream().anyMatch(record -> record.name().equals(id))
                || (!isNode()
                        && survey.entries(Key.parse(request.name())).findAny().isPresent())
                || names(before).stream()
                        .anyMatch(
                                name -> new Subject(subject().kind(), name).id().equals(id));
    }

    /** All known names of the request's kind. */
    private Set<String> names(Answers before) {
        Set<String> names = new HashSet<>();
        Stream.concat(
                        stored.stream()
                                .flatMap(record -> Change.in(record).stream())
                                .map(Change::subject),
                        before.standstills().stream().map(Subject::of))
                .filter(each -> each.kind() == subject().kind())
                .forEach(each -> names.add(each.name()));
        if (!isNode()) {
            Stream.of(
                            survey.roster().keys().stream(),
                            survey.keys().stream().map(Entry::key),
                            before.contenders().stream().map(Contends::key))
                    .flatMap(keys -> keys)
                    .forEach(key -> names.add(key.toString()));
            return names;
        }
        before.nodes().forEach(each -> names.addAll(List.of(each.node(), each.machine())));
        Stream.concat(survey.living().stream(), survey.roster().nodes().stream())
                .filter(node -> !before.names().contains(node)) // a node that answers knows its names best
                .forEach(node -> names.addAll(List.of(node, Survey.machineOf(node))));
        return names;
    }

    Receipt unknown(Answers before) {
        String name = request.name();
        Set<String> names = names(before);
        names.removeIf(
                each -> isNode() && !each.equals(Survey.machineOf(each)) && names.contains(Survey.machineOf(each)));
        String message = (isNode() ? "No node is called " + name : "No node knows the key " + name)
                + ", so nothing was changed." + Sentences.similar(name, names);
        List<String> silent = survey.living().stream()
                .filter(node -> !before.names().contains(node) && !node.equals(self))
                .toList();
        List<String> warnings = Stream.concat(survey.gap().stream(), Sentences.silence(silent).stream())
                .toList();
        return new Receipt(Outcome.UNKNOWN_NAME, message, warnings, List.of(), List.of(), silent, false);
    }

    /** The nodes whose answer to the request is worth a longer wait. */
    List<String> awaited(Answers before) {
        Stream<String> holders = survey.holders(subject()).stream()
                .filter(node -> begins() && !before.names().contains(node));
        return Stream.concat(holders, before.concerned().stream().map(Here::node))
                .distinct()
                .toList();
    }

    /** The nodes that the request may concern, that have not answered it, and that {@code now} does not show to be gone. */
    List<String> silent(Answers before, Answers after, Survey now) {
        Set<String> apart = new HashSet<>(before.names());
        before.concerned().forEach(each -> apart.remove(each.node()));
        List<String> holders = now.holders(subject());
        Predicate<String> isThere = now.roster().connected().isPresent()
                ? now.living()::contains
                : node -> holders.contains(node) || !after.vanished().contains(node);
        Stream<String> listed = now.living().stream()
                .filter(node -> !isNode() || isCalled(node))
                .filter(node -> holders.contains(node) || !node.equals(self))
                .filter(node -> !apart.contains(node));
        List<String> answered = new ArrayList<>(after.names());
        answered.removeIf(node -> after.vanished().contains(node) && holders.contains(node));
        return Stream.of(listed, before.concerned().stream().map(Here::node), after.vanished().stream())
                .flatMap(nodes -> nodes)
                .filter(node -> !answered.contains(node) && isThere.test(node))
                .distinct()
                .toList();
    }

    /** {@code now} is a new survey if some node is silent, and otherwise may be the old one. */
    Receipt receipt(Answers before, Answers after, Survey now, boolean lasting) {
        List<String> silent = after.cutOff() ? List.of() : silent(before, after, now);
        List<String> gone = Stream.concat(awaited(before).stream(), after.vanished().stream())
                .filter(node -> !after.cutOff()
                        && !silent.contains(node)
                        && !after.names().contains(node))
                .toList();
        List<Here> defiant = after.concerned().stream()
                .filter(each -> !RollCall.isOld(each) && (each.stand() == Stand.FREE) == begins())
                .toList();
        List<String> stopping = after.concerned().stream()
                .filter(each -> begins() && each.stand() == Stand.BUSY)
                .map(Here::node)
                .toList();
        // A silent node learns of a stored request or of a pause later. It never learns of a drain that is not stored.
        List<String> unsure = silent.stream()
                .filter(node -> begins()
                        && (now.holders(subject()).contains(node)
                                || (now.gap().isPresent() && awaited(before).contains(node))
                                || (isNode() && !lasting)))
                .toList();
        List<String> obeying = Stream.concat(
                        after.concerned().stream()
                                .filter(each -> !defiant.contains(each))
                                .map(Here::node),
                        gone.stream())
                .distinct()
                .toList();
        List<String> busy = Stream.of(
                        stopping.stream(),
                        unsure.stream(),
                        defiant.stream().filter(each -> begins()).map(Here::node))
                .flatMap(nodes -> nodes)
                .distinct()
                .toList();

        String kept = lasting ? " The request is stored." : "";
        Optional<String> otherDrain = otherDrain(after);
        Outcome outcome = Outcome.LATE;
        String message;
        if (after.cutOff()) {
            message = CUT_OFF + kept;
        } else if (!defiant.isEmpty()) {
            outcome = Outcome.NOT_DONE;
            String why = defiant.get(0).trouble();
            message = Sentences.list(defiant.stream().map(Here::node).toList()) + " does not obey. "
                    + (why.isEmpty() ? "Another request has come later; the status shows it." : why);
        } else if (otherDrain.isPresent()) {
            outcome = Outcome.NOT_DONE;
            message = request.name() + " stays drained, under the name " + otherDrain.get() + ". Undrain that name.";
        } else if (!stopping.isEmpty()) {
            message = Sentences.list(stopping) + " did not stop everything within a minute." + kept;
        } else if (!unsure.isEmpty()) {
            message = Sentences.list(unsure) + " did not answer, and may still run something." + kept;
        } else if (!lasting
                && obeying.isEmpty()
                && (request.action() == Action.DRAIN || after.nodes().isEmpty())) {
            outcome = Outcome.NOT_DONE;
            message = "No node that answers " + (isNode() ? "is called " : "knows the key ") + request.name()
                    + ", and the lock service stores no requests.";
        } else {
            outcome = Outcome.DONE;
            message = request.name() + " " + done() + ".";
        }
        List<String> warnings = new ArrayList<>();
        now.gap().ifPresent(warnings::add);
        Sentences.silence(silent).ifPresent(warnings::add);
        after.nodes().stream()
                .filter(each -> !each.trouble().isEmpty() && !defiant.contains(each))
                .forEach(each -> warnings.add(each.node() + " can't read the stored requests. " + each.trouble()));
        if (outcome == Outcome.DONE) {
            warnings.addAll(remarks(before, after, obeying, lasting));
        }
        return new Receipt(outcome, message, warnings, obeying, busy, silent, lasting);
    }

    private String done() {
        if (isNode()) {
            return begins() ? "is drained" : "claims its keys again";
        }
        return begins() ? "is paused" : "may run again";
    }

    /** The other name under which an undrained node stays drained: that of its machine, or of one of its processes. */
    private Optional<String> otherDrain(Answers after) {
        if (request.action() != Action.UNDRAIN) {
            return Optional.empty();
        }
        List<Here> concerned = after.concerned();
        Stream<String> drains = concerned.stream().flatMap(each -> each.drains().stream());
        if (concerned.isEmpty() || concerned.stream().anyMatch(RollCall::isOld)) {
            Stream<String> guessed = Stream.concat(
                            KnownStandstills.in(stored).all().stream(), after.standstills().stream())
                    .filter(what -> what.kind() == Kind.NODE)
                    .map(Standstill::name)
                    .filter(name -> Survey.isCalled(request.name(), name)
                            || concerned.stream().anyMatch(each -> each.node().equals(name)));
            drains = Stream.concat(drains, guessed);
        }
        return drains.filter(name -> !name.equals(request.name())).findFirst();
    }

    /** Returns the warnings that belong to a success. */
    private List<String> remarks(Answers before, Answers after, List<String> obeying, boolean lasting) {
        String name = request.name();
        List<String> remarks = new ArrayList<>();
        if (begins() && obeying.isEmpty()) {
            remarks.add("No node that answers " + (isNode() ? "is called " : "has the key ") + name
                    + ". The request holds for those that start later.");
        }
        if (begins() && !lasting) {
            remarks.add("The lock service does not store this request. "
                    + (isNode()
                            ? "The drain ends when the node restarts."
                            : "The pause ends when all nodes have stopped at the same time."));
        }
        if (!begins() && !stood(before)) {
            remarks.add(name + " was not " + (isNode() ? "drained." : "paused."));
        }
        if (request.action() == Action.RESUME
                && !after.concerned().isEmpty()
                && after.concerned().stream().noneMatch(each -> each.drains().isEmpty())) {
            remarks.add("All nodes of " + name + " that answer are drained, so it does not run yet.");
        }
        if (request.action() == Action.DRAIN) {
            after.concerned().stream()
                    .filter(each ->
                            lasting && !RollCall.isOld(each) && !each.machine().equals(name))
                    .findFirst()
                    .ifPresent(each -> remarks.add(name + " is the name of one process. Drain " + each.machine()
                            + " if the drain has to outlast a restart."));
            List<String> orphans = orphans(before);
            if (!orphans.isEmpty()) {
                remarks.add("No other node waits for " + Sentences.list(orphans) + ". It runs nowhere now.");
            }
        }
        return remarks;
    }

    private boolean stood(Answers before) {
        String id = subject().id();
        return KnownStandstills.in(stored).of(subject()).isPresent()
                || before.standstills().stream()
                        .anyMatch(what -> Subject.of(what).id().equals(id));
    }

    /** The keys of the drained node that no other node can take. */
    private List<String> orphans(Answers before) {
        return keysToLeave().stream()
                .filter(key -> before.contenders().stream()
                        .noneMatch(each -> each.key().equals(key.normal())
                                && each.share() == Share.WAITS
                                && !isCalled(each.node())))
                .map(Key::toString)
                .toList();
    }
}
