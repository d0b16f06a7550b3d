package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.schedule.JobSim.SECOND;

import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.schedule.JobSim.Job;
import dev.highlander.internal.job.schedule.SimulatedTerm.Runner;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The listed jobs of one {@link SimulatedTerm}. It runs the real deciding classes as {@code ListedJobs} and {@code ListSummary} do. */
final class SimulatedList {
    static final int LIMIT = 2;

    final ListResumePoint resumePoint;
    ListMark mark = ListMark.NONE;

    /** The wait that the store had when this term began. The judge needs it, whatever a mutant inherits. */
    long storedWait;

    private boolean hasRead;

    private final JobSim sim;
    private final SimulatedTerm term;
    private final Roster roster;
    private final Places<Runner> places;
    private final Map<String, Runner> runners = new LinkedHashMap<>();

    SimulatedList(JobSim sim, SimulatedTerm term, long token, OptionalLong previous) {
        this.sim = sim;
        this.term = term;
        this.roster = sim.parts.roster();
        this.places = sim.parts.places();
        this.resumePoint = sim.parts.listResumePoint(token, previous);
        places.limit(LIMIT);
    }

    /** The {@code reader} has returned. */
    void read(Runner reader) {
        if (!hasRead) {
            hasRead = true;
            countLater(reader);
        }
        Map<String, String> versions = new LinkedHashMap<>();
        sim.jobs.stream()
                .filter(job -> job.isListed && !job.isRemoved)
                .forEach(job -> versions.put(job.spec.name(), "version " + job.edits));
        Roster.Changes changes = roster.list(versions);
        changes.outdated().forEach(name -> runners.get(name).on(() -> {}));
        changes.added().forEach(this::open);
    }

    private void open(String name) {
        Job job = sim.jobs.stream()
                .filter(each -> each.spec.name().equals(name))
                .findAny()
                .orElseThrow();
        Runner runner = term.add(job, resumePoint.previous(), term.node.clock());
        runners.put(name, runner);
        runner.on(() -> {});
    }

    private void countLater(Runner reader) {
        term.node.after(5 * SECOND, () -> {
            if (!term.hasEnded()) {
                int waiting = (int) runners.values().stream()
                        .filter(each -> each.waitsForPlace)
                        .count();
                mark = mark.with(ListMark.Counts.of(runners.size(), waiting, List.of()), term.node.clock());
                reader.on(reader.machine::doubtStore);
                countLater(reader);
            }
        });
    }

    boolean retires(Runner runner) {
        return roster.retires(runner.job.spec.name(), runner.machine);
    }

    boolean lacksPlace(Runner runner) {
        if (term.lacksLockAndRunsNoReader()) {
            places.lockLost();
        }
        return places.holdsBack(runner, runner.machine, true, term.node.clock());
    }

    void stepped(Runner runner) {
        boolean _ = lacksPlace(runner);
        places.takeAdmitted().forEach(next -> term.node.after(0, () -> next.on(() -> {})));
        sim.check(
                runners.values().stream().filter(each -> each.run != null).count() <= LIMIT,
                "too many listed jobs run at once");
        if (roster.hasEnded(runner.machine)) {
            term.node.after(0, () -> closeIfEnded(runner));
        }
    }

    private void closeIfEnded(Runner runner) {
        String name = runner.job.spec.name();
        if (!term.hasEnded() && roster.hasEnded(runner.machine) && runners.remove(name, runner)) {
            term.remove(runner);
            places.leave(runner);
            if (roster.replace(name)) {
                open(name);
            }
        }
    }
}
