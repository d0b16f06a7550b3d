package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.record.JobRecord.NEVER;
import static dev.highlander.internal.job.schedule.JobSim.SECOND;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.record.RecordChain;
import dev.highlander.internal.job.record.RunId;
import dev.highlander.internal.job.schedule.JobSim.Job;
import dev.highlander.internal.job.schedule.JobSim.Mode;
import dev.highlander.internal.job.schedule.JobSim.Node;
import dev.highlander.internal.job.schedule.JobSim.Text;
import dev.highlander.internal.job.schedule.ResumePoint.Found;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule.Kind;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** One term in a {@link JobSim}. It carries out the actions of real machines as {@code JobsChild} and its helpers do. */
final class SimulatedTerm {
    final Node node;
    final long since;

    /** The name of the job in the mode {@link Mode#RENAMES}. */
    final SimulatedRename.Version version;

    long trustedUntil = NEVER;

    private final JobSim sim;
    private final long token;
    private final List<Runner> runners = new ArrayList<>();
    private final JobQueue<Runner> queue = new JobQueue<>();
    private final SimulatedList list;
    private long doubtedUntil;
    private long interruptedUntil;
    private long lockLostAt = NEVER;
    private boolean isStopping;
    private boolean isPaused;
    private boolean isOver;
    private boolean isFinished;

    SimulatedTerm(JobSim sim, Node node, long token, OptionalLong previous) {
        this.sim = sim;
        this.node = node;
        this.token = token;
        this.since = node.clock();
        this.version = sim.mode == Mode.RENAMES ? sim.rename.nextVersion() : SimulatedRename.Version.OLD;
        this.list = new SimulatedList(sim, this, token, previous);
        sim.jobs.stream().filter(job -> !job.isListed).forEach(job -> add(job, previous, since));
    }

    Runner add(Job job, OptionalLong previous, long start) {
        JobTerm term = new JobTerm(
                Key.of("key"),
                version == SimulatedRename.Version.RENAMED ? sim.rename.renamed(job.spec) : job.spec,
                node.name,
                token,
                previous,
                start,
                JobSim.LATE,
                JobSim.LATE,
                JobSim.LEASE,
                SECOND,
                NEVER,
                node.opened,
                sim.pause);
        runners.add(new Runner(job, node.machine(term)));
        return runners.getLast();
    }

    void remove(Runner runner) {
        runner.finish();
        runner.isRemoved = true;
        runners.remove(runner);
    }

    boolean hasEnded() {
        return isStopping || isOver;
    }

    boolean isHeld() {
        return sim.now < trustedUntil && sim.now >= doubtedUntil;
    }

    void wake() {
        runners.forEach(each -> each.on(() -> {}));
    }

    void doubt(long millis) {
        doubtedUntil = sim.now + millis;
        node.after(millis, this::wake);
    }

    /** An outage leaves the hold valid but unconfirmed, as during a reserved run. */
    void interrupt(long millis) {
        interruptedUntil = Math.max(interruptedUntil, Math.min(sim.now + millis, JobSim.CALM));
        node.after(interruptedUntil - sim.now, this::wake);
    }

    /** The term goes on under its reservation. */
    void outlastLock() {
        lockLostAt = Math.min(lockLostAt, sim.now);
        wake();
    }

    /** Whether the list is to be told, as in {@code ListedJobs}. */
    boolean lacksLockAndRunsNoReader() {
        return lockLostAt != NEVER && runners.getFirst().run == null;
    }

    private void stopIfOutlasted() {
        if (lockLostAt != NEVER && !hasEnded() && runners.stream().allMatch(each -> each.machine.isAtRest())) {
            stop(false);
        }
    }

    void doubtStore() {
        runners.forEach(each -> each.on(each.machine::doubtStore));
    }

    void heard(Job job) {
        Runner runner = runners.get(sim.jobs.indexOf(job));
        if (runner.hasAsked && runner.machine.record().isEmpty()) {
            runner.foundTold();
        }
    }

    void runNow(Job job) {
        Runner runner =
                runners.stream().filter(each -> each.job == job).findAny().orElse(null);
        if (!hasEnded() && runner != null && !runner.machine.isStopping()) {
            runner.isAsked = true;
            runner.on(() -> runner.machine.runNow("somebody", runner.turn(), node.clock()));
        }
    }

    void stop(boolean pause) {
        if (!isStopping) {
            isStopping = true;
            isPaused = pause;
            node.after(JobSim.GRACE, () -> {
                boolean hasReason = isOver || sim.mode.hasFaults() || !isIdle() || sim.now - lastEnd() < SECOND;
                sim.check(hasReason, "an orderly stop stalls");
                end();
            });
            wake();
        }
    }

    private long lastEnd() {
        return runners.stream().mapToLong(each -> each.endedAt).max().orElseThrow();
    }

    /** Interrupts all runs, and ends with the last of them. A run that ignores this halts the process. */
    void end() {
        if (!isOver) {
            isOver = true;
            runners.forEach(Runner::interrupt);
            node.after(0, this::finishIfIdle);
            node.after(2 * SECOND, () -> {
                if (!isFinished) {
                    sim.crash(node);
                }
            });
        }
    }

    private boolean isIdle() {
        return runners.stream().allMatch(each -> each.run == null);
    }

    private void finishIfIdle() {
        if (isOver && !isFinished && isIdle()) {
            isFinished = true;
            trustedUntil = 0;
            runners.forEach(Runner::finish);
            sim.release(this, isPaused);
        }
    }

    void checkForStalls() {
        if (isHeld() && sim.now > Math.max(doubtedUntil, interruptedUntil) && !isStopping && !isOver) {
            runners.forEach(Runner::checkForStall);
            stopIfOutlasted();
            // Two runs may hang for 100 s, one after the other, and the store may be down.
            sim.check(hasEnded() || sim.now - 300 * SECOND < lockLostAt, "a busy list stays without its lock");
        }
    }

    final class Runner {
        final Job job;
        final JobMachine machine;
        RunRecord run;
        boolean waitsForPlace;
        private boolean isRemoved;
        private Text read = Text.NONE;
        private long firstReadTerm;
        private Stamp expected = Stamp.NONE;
        private RecordChain chain;
        private long version;
        private boolean hasAsked;
        private boolean isWriting;
        private long failingSince = NEVER;
        private boolean isAsked;
        private long timer = NEVER;

        private boolean ignoresInterrupts;
        private long endedAt;

        Runner(Job job, JobMachine machine) {
            this.job = job;
            this.machine = machine;
        }

        private List<Runner> group() {
            return runners.stream()
                    .filter(each -> each.job.group().equals(job.group()))
                    .toList();
        }

        Turn turn() {
            return group().stream().map(each -> each.machine.turn()).reduce(Turn.FREE, Turn::and);
        }

        void on(Runnable event) {
            if (isFinished || isRemoved) {
                return;
            }
            showHold();
            event.run();
            group().stream()
                    .sorted(Comparator.comparingLong(each -> each.machine.wantsSince()))
                    .toList()
                    .forEach(Runner::step);
            if (isStopping && runners.stream().allMatch(each -> each.machine.isDone())) {
                end();
            }
        }

        private boolean isReader() {
            return sim.mode.hasList() && !job.isListed;
        }

        private void showHold() {
            machine.held(isHeld());
            machine.interrupted(sim.now < interruptedUntil);
        }

        private void step() {
            long now = node.clock();
            showHold();
            if (isOver) {
                machine.abandon(false);
            } else if (isStopping || (job.isListed && list.retires(this))) {
                machine.stop(isPaused, now);
            }
            if (isReader() && machine.awaitsFirstWrite()) {
                list.mark = list.resumePoint.adopt(read.mark(), machine.hasFoundProof());
                list.storedWait = read.mark().waitedUntil();
            }
            boolean hasWaited = waitsForPlace;
            waitsForPlace = job.isListed && list.lacksPlace(this);
            if (hasWaited || waitsForPlace) {
                sim.judge.waitsForPlace();
            }
            List<JobAction> actions = machine.step(
                    waitsForPlace ? Turn.TAKEN : queue.admits(this) ? turn() : turn().and(Turn.QUEUED), now);
            if (machine.wantsToBegin()) {
                sim.check(failingSince == NEVER, job.spec + " keeps a place although its record is refused");
                queue.enter(this, now);
            } else {
                queue.leave(this).ifPresent(next -> node.after(0, () -> next.on(() -> {})));
            }
            actions.forEach(this::perform);
            if (job.isListed) {
                list.stepped(this);
            }
            long wait = machine.wakeAt() - now;
            sim.check(wait > 0, job.spec + " spins");
            if (machine.wakeAt() != NEVER && !isOver && sim.now + wait != timer) {
                long at = sim.now + wait;
                timer = at;
                node.after(wait, () -> {
                    if (timer == at) {
                        on(() -> {});
                    }
                });
            }
        }

        /** The runner has no timer but the one that the machine asks for, so a forgotten one shows. */
        void checkForStall() {
            JobRecord record = machine.record().orElse(null);
            if (record != null && !isWriting && run == null && turn() == Turn.FREE) {
                boolean isDue = isAsked || Math.min(record.due(), record.retryAt()) < node.clock();
                boolean isQueued = machine.wantsToBegin() && !queue.admits(this);
                sim.check(
                        !isDue || isQueued || waitsForPlace || machine.isStopping() || sim.mode == Mode.WRONG_CLOCKS,
                        job.spec + " stalls");
            }
        }

        private void perform(JobAction action) {
            if (action instanceof JobAction.Read) {
                read();
            } else if (action instanceof JobAction.Write write) {
                isWriting = true;
                sim.aim();
                write(write);
            } else if (action instanceof JobAction.Start start) {
                start(start.run());
            } else if (action instanceof JobAction.Stop) {
                sim.judge.stops(job, run);
                if (sim.isStormy() && sim.chance(20)) {
                    node.after(0, () -> sim.crash(node));
                }
                interrupt();
            } else if (action instanceof JobAction.Account account) {
                isAsked &= !account.entry().byHand() || account.entry().attempt() > 0;
                sim.judge.logged(job, account.entry(), node.clock());
                if (job.isListed) {
                    sim.judge.loggedOfListed(job, account.entry(), firstReadTerm, list.storedWait);
                }
            } else if (action instanceof JobAction.Superseded) {
                end();
            }
        }

        private void read() {
            if (sim.mode.hasStore()) {
                sim.useStore(node, sim.mode == Mode.RENAMES ? this::readChain : this::readNow, () -> again(this::read));
                return;
            }
            if (!hasAsked) {
                hasAsked = true;
                node.ask(job);
            }
            node.after(0, this::foundTold);
        }

        private Runnable readNow() {
            Text text = job.stored;
            boolean isRestored = job.isRestored;
            return () -> {
                expect(text);
                firstReadTerm = text.record() == null ? 0 : text.record().term();
                on(() -> machine.found(
                        new Found(true, latestOf(text).map(this::ofEarlierRelease), OptionalLong.empty(), isRestored),
                        node.clock()));
            };
        }

        private Runnable readChain() {
            RecordChain found = sim.rename.read(SimulatedTerm.this.version);
            return () -> {
                expect(found);
                on(() -> machine.found(new Found(true, latestInChain(), OptionalLong.empty(), false), node.clock()));
            };
        }

        private void expect(RecordChain seen) {
            chain = seen;
            version = Math.max(version, SimulatedRename.stampOf(seen.text()).version());
        }

        private Optional<JobRecord> latestInChain() {
            return JobRecord.parse(chain.text()).map(chain::named);
        }

        private Runnable storeChain(RecordChain before, Text text, Runnable failed, Runnable again) {
            RecordChain.Written result;
            try {
                result = before.write(sim.rename.store(SimulatedTerm.this.version), text.record(), "", text.stamp());
            } catch (LocksUnavailableException betweenTwoRecords) {
                return failed;
            }
            return () -> {
                if (result.isDone()) {
                    expect(result.chain());
                    written();
                } else if (isHeld()) {
                    boolean isOlder =
                            SimulatedRename.stampOf(result.chain().text()).version() <= version;
                    expect(result.chain());
                    isWriting = false;
                    failingSince = NEVER;
                    on(() -> machine.conflict(latestInChain(), isOlder, node.clock()));
                } else {
                    again.run();
                }
            };
        }

        /** Each third term comes with a release whose calendars have other names, and the same ticks. */
        private JobRecord ofEarlierRelease(JobRecord record) {
            boolean isChanged =
                    (sim.mode == Mode.STORE || sim.mode == Mode.ORDERLY) && token % 3 == 0 && job.is(Kind.CALENDAR);
            return isChanged ? record.by(record.term(), record.ending(), "earlier") : record;
        }

        private void expect(Text text) {
            version = Math.max(version, text.stamp().version());
            expected = text.stamp();
            read = text;
        }

        private Optional<JobRecord> latestOf(Text text) {
            JobRecord own = job.isListed ? node.remembered.remove(job) : node.remembered.get(job);
            return sim.judge
                    .read(job, text)
                    .map(stored -> own != null && own.term() == stored.term() ? own : stored)
                    .map(stored -> job.isListed ? list.resumePoint.resumed(stored, false, node.clock()) : stored);
        }

        private Optional<JobRecord> told() {
            return sim.judge.read(job, node.told.getOrDefault(job, Text.NONE));
        }

        void foundTold() {
            on(() -> machine.found(new Found(false, told(), OptionalLong.empty(), false), node.clock()));
        }

        private void again(Runnable work) {
            node.after(SECOND / 2, () -> {
                if (!isOver) {
                    work.run();
                }
            });
        }

        private void write(JobAction.Write write) {
            if (!sim.mode.hasStore()) {
                if (isHeld()) {
                    node.tell(job, write.record());
                }
                node.after(sim.between(0, 5), this::written);
                return;
            }
            store(
                    write,
                    expected,
                    new Text(
                            write.record(), Stamp.above(version, token, "id"), isReader() ? list.mark : ListMark.NONE));
        }

        private void store(JobAction.Write write, Stamp before, Text text) {
            Runnable again = () -> again(() -> store(write, before, text));
            Runnable failed = () -> {
                failingSince = Math.min(failingSince, node.clock());
                on(() -> machine.writeFailed(node.clock()));
                boolean hasFailedLong = node.clock() - failingSince > JobSim.LEASE && sim.mode != Mode.WRONG_CLOCKS;
                sim.check(!hasFailedLong || machine.turn() != Turn.PROMISED, job.spec + " keeps its group waiting");
                again.run();
            };
            if (sim.mode == Mode.RENAMES) {
                RecordChain seen = chain;
                sim.useStore(node, () -> storeChain(seen, text, failed, again), failed);
                return;
            }
            sim.useStore(
                    node, () -> sim.now < job.refusedUntil ? failed : storeNow(write, before, text, again), failed);
        }

        private Runnable storeNow(JobAction.Write write, Stamp before, Text text, Runnable again) {
            if (sim.parts.isStill(job.stored.stamp(), before)) {
                job.stored = text;
                job.isRestored = false;
                sim.judge.stored(job, write.record());
            }
            Text stored = job.stored;
            return () -> {
                if (stored.stamp().equals(text.stamp())) {
                    expect(text);
                    queue.first().forEach(each -> each.machine.storeAnswers(node.clock()));
                    written();
                } else if (isHeld()) {
                    boolean isOlder = stored.stamp().version() <= version;
                    expect(stored);
                    isWriting = false;
                    failingSince = NEVER;
                    on(() -> machine.conflict(latestOf(stored), isOlder, node.clock()));
                } else {
                    again.run();
                }
            };
        }

        private void written() {
            isWriting = false;
            failingSince = NEVER;
            on(() -> machine.written(node.clock()));
        }

        private void start(RunRecord entry) {
            isAsked &= !entry.byHand();
            if (isOver) {
                machine.ended(Outcome.LOST, "its term ended first", node.clock());
                return;
            }
            sim.judge.begins(job, entry, SimulatedTerm.this);
            sim.aim();
            run = entry;
            boolean hangs = sim.areRunsWild() && sim.chance(3);
            ignoresInterrupts = hangs && sim.mode.hasFaults() && sim.chance(50);
            Outcome outcome = sim.areRunsWild() && sim.chance(20) ? Outcome.FAILED : Outcome.SUCCEEDED;
            endAfter(hangs ? sim.between(30 * SECOND, 100 * SECOND) : sim.between(1, job.longestRun), outcome);
            if (sim.mode == Mode.STOPPED_RUNS && sim.chance(hangs ? 90 : 30)) {
                stopSoon(entry);
            }
            job.spec
                    .timeLimit()
                    .ifPresent(limit -> afterOfThisRun(limit.toMillis(), () -> {
                        interrupt();
                        on(machine::timedOut);
                    }));
        }

        /** The request may arrive when another run has begun. */
        private void stopSoon(RunRecord entry) {
            sim.judge.asksToStop(job, entry);
            node.after(sim.between(1, 10 * SECOND), () -> on(() -> machine.stopRun(RunId.of(entry), "somebody")));
        }

        @SuppressWarnings("ReferenceEquality")
        private void afterOfThisRun(long millis, Runnable work) {
            RunRecord present = run;
            node.after(millis, () -> {
                if (run == present) {
                    work.run();
                }
            });
        }

        void interrupt() {
            if (run != null && !ignoresInterrupts) {
                endAfter(sim.between(1, 200), Outcome.LOST);
            }
        }

        private void endAfter(long millis, Outcome outcome) {
            afterOfThisRun(millis, () -> {
                sim.judge.ends(job, run, outcome, SimulatedTerm.this);
                run = null;
                endedAt = sim.now;
                if (isReader() && outcome == Outcome.SUCCEEDED && !hasEnded()) {
                    list.read(this);
                }
                on(() -> machine.ended(outcome, "", node.clock()));
                finishIfIdle();
            });
        }

        void finish() {
            step();
            sim.check(!isAsked, "a request to run " + job.spec + " is dropped in silence");
            machine.record().ifPresent(last -> {
                node.remembered.put(job, last);
                if (told().filter(told -> told.term() == last.term()).isPresent()) {
                    node.tell(job, last);
                }
            });
        }
    }
}
