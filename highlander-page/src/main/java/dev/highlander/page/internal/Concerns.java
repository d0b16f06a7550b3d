package dev.highlander.page.internal;

import dev.highlander.Standstill;
import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.singleton.Endings;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Holder;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.page.internal.Picture.Concern;
import dev.highlander.page.internal.Picture.JobView;
import dev.highlander.page.internal.Picture.KeyView;
import dev.highlander.page.internal.Picture.Level;
import dev.highlander.page.internal.Picture.NodeView;
import dev.highlander.page.internal.Picture.State;
import dev.highlander.page.internal.Picture.TermView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Collects the things that need a person, each with its remedy. Keys with the same finding share one concern. */
final class Concerns {
    /** One outage loses a key once or twice. */
    private static final int MOST_LOSSES = 3;

    private static final Duration LATELY = Duration.ofMinutes(5);

    private final Map<Concern, List<String>> found = new LinkedHashMap<>();
    private final String drained;
    private final Instant now;

    Concerns(List<NodeView> nodes, Instant now) {
        this.now = now;
        List<String> names = nodes.stream()
                .flatMap(node -> node.drain().stream())
                .map(Standstill::name)
                .toList();
        drained = Sentences.list(names);
        if (!names.isEmpty()) {
            note(
                    Level.NOTE,
                    "Drained: " + drained + ".",
                    "A drained node takes no keys. Undrain it when the work on it is done.");
        }
    }

    /** Returns the problems of the node that serves the page. */
    static Stream<Concern> ofOwn(Memory.Own own) {
        Condition condition = own.condition();
        String what = condition.phase() == Condition.Phase.REFUSED
                ? "The lock service refuses " + own.node() + ". "
                : own.node() + (condition.isReached() ? ": " : " is not connected. ");
        Level level = !condition.isReached()
                ? Level.PROBLEM
                : condition.phase() == Condition.Phase.READY ? Level.WARNING : Level.NOTE;
        return own.problems().stream()
                .map(problem -> new Concern(
                        level, what + problem.what(), problem.remedy() + " [" + problem.code() + "]", List.of()));
    }

    void hindered(String node, String why) {
        note(Level.PROBLEM, node + " can get no key.", why);
    }

    /** Takes a key that has been held without a copy since {@code since}. */
    void held(KeyView key, Instant since) {
        add(
                key,
                since.plus(LATELY).isBefore(now) ? Level.WARNING : Level.NOTE,
                "The holder is about to start its copy, or is stopping it.",
                "A start waits until the earlier copy has surely stopped. If this lasts, read the holder's log.");
    }

    void refusedFile(String agent) {
        note(
                Level.PROBLEM,
                agent + " has refused its job file, and runs the jobs of the file before.",
                "Its log has the errors. Fix them, and reload the agent.");
    }

    void gap(String sentence) {
        note(Level.WARNING, "This page may be incomplete.", sentence);
    }

    /** {@code entries} are the key's entries in the lock service. */
    void add(KeyView key, List<Entry> entries, List<String> findings) {
        List<String> holders = entries.stream()
                .flatMap(entry -> entry.holder().stream())
                .map(Holder::node)
                .distinct()
                .toList();
        if (holders.size() > 1) {
            add(
                    key,
                    Level.PROBLEM,
                    "Several nodes hold the key: " + Sentences.list(holders) + ".",
                    "One may have just woken from a freeze. If this lasts, the cluster is split: repair the network.");
        }
        addState(key, Sentences.list(holders), String.join(" ", findings));
        addLosses(key);
        key.jobs().forEach(job -> addJob(key, job));
    }

    private void addState(KeyView key, String holder, String findings) {
        String orUndrain = drained.isEmpty() ? "." : ", or undrain " + drained + ".";
        switch (key.state()) {
            case RUNNING, IDLE ->
                key.pause()
                        .ifPresent(pause -> add(
                                key,
                                Level.WARNING,
                                "It is paused, but " + holder + " still holds it.",
                                "A stop may take a while. If this lasts, read the log of that node."));
            case HELD -> {} // its concern depends on the time: see held
            case SILENT ->
                add(
                        key,
                        Level.PROBLEM,
                        ("The holder " + holder).strip() + " does not answer.",
                        "It is frozen, cut off or very busy. If no standby takes over, restart it.");
            case PAUSED ->
                add(
                        key,
                        Level.NOTE,
                        "Paused on all nodes.",
                        "Nothing runs under a paused key. Resume it when the work on it is done.");
            case WANTED ->
                add(
                        key,
                        Level.PROBLEM,
                        "No copy is running.",
                        "A takeover waits until the earlier copy has surely stopped. If this lasts, read the logs of the nodes, or start one that has the key"
                                + orUndrain);
            case FAILING ->
                add(key, Level.PROBLEM, findings, "Read its output or the log of that node, and fix the cause.");
            case ENDED ->
                add(
                        key,
                        Level.WARNING,
                        findings,
                        "If it should run, read its output, fix the cause, and restart an agent.");
            case UNFIT ->
                add(
                        key,
                        Level.PROBLEM,
                        findings,
                        "Fix that on the machines, or correct the job file and reload the agents.");
            case GONE -> addGone(key);
        }
        if (!findings.isEmpty()
                && !EnumSet.of(State.FAILING, State.ENDED, State.UNFIT).contains(key.state())) {
            add(key, Level.WARNING, findings, "Read its output or the logs of these nodes.");
        }
    }

    /** A key that nodes keep losing is running in most readings. */
    private void addLosses(KeyView key) {
        long losses = key.terms().stream()
                .filter(term -> term.ended().filter(now.minus(LATELY)::isBefore).isPresent())
                .filter(TermView::lost)
                .count();
        if (losses > MOST_LOSSES && key.pause().isEmpty()) {
            add(
                    key,
                    Level.WARNING,
                    "Nodes have lost the key more than " + MOST_LOSSES + " times in the last " + LATELY.toMinutes()
                            + " minutes.",
                    "They crash, hang or lose their connections. Read their logs.");
        }
    }

    /** A command that cron starts leaves its key after each run. That is not a concern if the run went well. */
    private void addGone(KeyView key) {
        String reason =
                key.terms().stream().findFirst().flatMap(TermView::reason).orElse("");
        if (!Endings.isDone(reason)) {
            add(
                    key,
                    Level.WARNING,
                    "No node holds or wants the key any more."
                            + (reason.isEmpty() ? "" : " Its last term ended with: " + reason + "."),
                    "If it should run, start a node that has it. Otherwise the page forgets it after a day. If cron starts it, add --once-per to record its runs.");
        }
    }

    private void addJob(KeyView key, JobView job) {
        String name = job.name().equals(key.key()) ? "" : " of " + job.name();
        job.problem().ifPresent(problem -> add(key, Level.WARNING, "The record" + name + " has a problem.", problem));
        if (job.overdue() && key.pause().isEmpty()) {
            Optional<RunRecord> open =
                    job.runs().stream().filter(RunRecord::isOpen).findFirst();
            add(
                    key,
                    Level.PROBLEM,
                    "The next run" + name + " is overdue.",
                    open.map(run -> "A run on " + run.node()
                                    + " has not ended. Check there whether it hangs, and give the job a time limit.")
                            .orElse(
                                    "Check that a node has this job, and that no other job of its key hangs. If the job was removed, delete its record."));
        }
        job.runs().stream()
                .filter(run -> run.outcome() != Outcome.SKIPPED && run.outcome() != Outcome.RUNNING)
                .findFirst()
                .ifPresent(run -> addRun(key, name, run));
    }

    private void addRun(KeyView key, String name, RunRecord run) {
        String detail = run.detail().isEmpty() ? "." : ": " + run.detail() + ".";
        String ifNeeded = "Check whether its work is done. If not, run the job now.";
        switch (run.outcome()) {
            case RUNNING, SUCCEEDED, SKIPPED -> {}
            case FAILED ->
                add(
                        key,
                        Level.PROBLEM,
                        "The last run" + name + " failed" + detail,
                        "Read its output or the log of its node. Fix the cause, and run the job now.");
            case TIMED_OUT ->
                add(
                        key,
                        Level.PROBLEM,
                        "The last run" + name + " reached its time limit.",
                        "Find out why it took so long, or raise the limit.");
            case LOST -> add(key, Level.WARNING, "The last run" + name + " was cut short" + detail, ifNeeded);
            case MISSED ->
                add(
                        key,
                        Level.WARNING,
                        "The last tick" + name + " was missed" + detail,
                        "Run the job now if its work is still needed.");
            case UNKNOWN -> add(key, Level.WARNING, "Nothing shows whether the last tick" + name + " ran.", ifNeeded);
        }
    }

    private void add(KeyView key, Level level, String what, String remedy) {
        found.computeIfAbsent(new Concern(level, what, remedy, List.of()), any -> new ArrayList<>())
                .add(key.key());
    }

    private void note(Level level, String what, String remedy) {
        found.putIfAbsent(new Concern(level, what, remedy, List.of()), new ArrayList<>());
    }

    List<Concern> all() {
        return found.entrySet().stream()
                .map(each -> new Concern(
                        each.getKey().level(),
                        each.getKey().what(),
                        each.getKey().remedy(),
                        each.getValue()))
                .sorted(Comparator.comparing(Concern::level))
                .toList();
    }
}
