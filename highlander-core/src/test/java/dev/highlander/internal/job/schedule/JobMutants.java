package dev.highlander.internal.job.schedule;

import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.JobRecord.Ending;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.record.RunId;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.internal.job.schedule.JobSim.Mode;
import dev.highlander.internal.job.schedule.ResumePoint.Found;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Condition;
import dev.highlander.lock.JobRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Plausible mistakes in the machine, in its parts and in the store, one rule dropped in each. */
enum JobMutants implements JobSim.Parts {
    STARTS_BEFORE_THE_WRITE(Mode.STORE, "unrecorded"),
    WRITES_WITHOUT_COMPARING(Mode.STORE, ""),
    TAKES_A_CONFLICT_FOR_A_WRITE(Mode.ZOMBIES, ""),
    BEGINS_DURING_ANOTHER_WRITE(Mode.STORE, "unrecorded"),
    WRITES_NOTHING_AT_THE_START(Mode.ORDERLY, "loses a tick"),
    TAKES_A_LATER_TERM_FOR_AN_EARLIER(Mode.ZOMBIES, ""),
    WRITES_ON_WHEN_SUPERSEDED(Mode.ZOMBIES, ""),
    TAKES_THE_KEY_FOR_CERTAIN(Mode.STORE, ""),
    STARTS_WHATEVER_THE_WRITE_TOOK(Mode.STORE, ""),
    TAKES_A_TIMEOUT_FOR_THE_END(Mode.STORE, "overlaps"),
    STOPS_BEFORE_THE_WRITE(Mode.STOPPED_RUNS, "stops unrecorded"),
    FORGETS_A_STOP_AT_A_TAKEOVER(Mode.STOPPED_RUNS, "retries a stopped run"),
    STOPS_WHATEVER_RUNS(Mode.STOPPED_RUNS, "stops another run"),
    IGNORES_THE_GROUP(Mode.STORE, "overlaps"),
    WAITS_FOR_NO_TEXT(Mode.ORDERLY_WITHOUT_STORE, ""),
    TRUSTS_ANY_STORED_RECORD(Mode.SOME_WITHOUT_RECORDS, ""),
    TRUSTS_A_TERM_THAT_HAS_NOT_STOPPED(Mode.NO_STORE, ""),
    TRUSTS_THE_STOP_OF_ANY_TERM(Mode.NO_STORE, ""),
    TRUSTS_NOTHING(Mode.ORDERLY, "loses a tick"),
    LEAVES_A_LOST_RUN_OPEN(Mode.STORE, "two open runs"),
    FOLLOWS_ITS_OWN_CLOCK(Mode.SKEWED_CLOCKS, ""),
    TRUSTS_A_WRONG_CLOCK(Mode.WRONG_CLOCKS, "does not run"),
    RUNS_ANY_LATE_TICK(Mode.STORE, "too late"),
    LIMITS_A_RATE(Mode.STORE, "drops an overdue rate"),
    LIMITS_A_RETRY(Mode.CROWDED, "drops a retry"),
    FORGETS_THE_OLD_SCHEDULE(Mode.STORE, "no account"),
    KNOWS_ONLY_THE_PAUSE_OF_A_HOLDER(Mode.STORE, "of a pause"),
    TRUSTS_A_DUMP(Mode.DUMPS, ""),
    TAKES_AN_OLD_RECORD_FOR_A_NEW_ONE(Mode.DUMPS, ""),
    TAKES_A_TICK_BACK_TO_NOW(Mode.DEPLOYMENTS, "before its original time"),
    TAKES_A_RETRY_BACK_TO_NOW(Mode.DEPLOYMENTS, "before its pause"),
    TAKES_ANY_TICK_BACK_WITHOUT_A_STORE(Mode.DEPLOYMENTS_WITHOUT_STORE, "postponed tick twice"),
    TAKES_A_TICK_BACK_FROM_A_DUMP(Mode.DEPLOYMENTS_WITH_DUMPS, "postponed tick twice"),
    TRUSTS_THE_POSTPONED_TICK_OF_A_DUMP(Mode.DEPLOYMENTS_WITH_DUMPS, "postponed tick twice"),
    TAKES_A_NEW_NAME_FOR_A_NEW_JOB(Mode.RENAMES, ""),
    LEAVES_THE_OLD_RECORD_BEHIND(Mode.RENAMES, ""),
    INHERITS_A_RETRY(Mode.RENAMES, "former name"),
    FORGETS_THE_WAIT_AT_A_STOP(Mode.ORDERLY, "loses a tick"),
    SKIPS_FOR_A_RUN_THAT_HAS_WAITED(Mode.BY_HAND, "loses a tick"),
    DROPS_TICKS_IN_SILENCE(Mode.STORE, "no account"),
    SETS_A_TIMER_IN_THE_PAST(Mode.CROWDED, "spins"),
    KEEPS_ITS_PLACE_WHEN_REFUSED(Mode.CROWDED, "keeps a place"),
    KEEPS_ITS_TURN_WHEN_REFUSED(Mode.CROWDED, "keeps its group waiting"),
    REPLACES_A_LISTED_JOB_DURING_ITS_RUN(Mode.LISTED, "overlaps"),
    FORGETS_THE_QUEUE_AT_A_CRASH(Mode.LISTED, "waited for its turn"),
    TRUSTS_NO_READER(Mode.LISTED, "did not list it"),
    STAYS_BUSY_WITHOUT_ITS_LOCK(Mode.LISTED_WITHOUT_LOCK, "without its lock"),
    TRUSTS_ANY_READER(Mode.LISTED_WITH_LOST_TERMS, "twice"),
    PASSES_NO_DOUBT_ON(Mode.LISTED_WITH_LOST_TERMS, "twice");

    /** The mode in which the simulation must find this mistake. */
    final Mode mode;

    /** Words of the complaint; empty if this mistake breaks several promises. */
    final String complaint;

    JobMutants(Mode mode, String complaint) {
        this.mode = mode;
        this.complaint = complaint;
    }

    @Override
    public JobMachine machine(JobTerm term) {
        return new Machine(this, term);
    }

    @Override
    public Roster roster() {
        return new Roster() {
            @Override
            public boolean hasEnded(JobMachine machine) {
                return JobMutants.this == REPLACES_A_LISTED_JOB_DURING_ITS_RUN
                        ? machine.isStopping()
                        : super.hasEnded(machine);
            }
        };
    }

    @Override
    public <J> Places<J> places() {
        return new Places<>() {
            @Override
            boolean admitsTicks() {
                return JobMutants.this == STAYS_BUSY_WITHOUT_ITS_LOCK || super.admitsTicks();
            }
        };
    }

    @Override
    public ListResumePoint listResumePoint(long token, OptionalLong previous) {
        return new ListResumePoint(token, previous) {
            @Override
            public ListMark adopt(ListMark stored, boolean isComplete) {
                ListMark known = new ListMark(
                        JobMutants.this == PASSES_NO_DOUBT_ON ? 0 : stored.doubtedTerm(),
                        JobMutants.this == FORGETS_THE_QUEUE_AT_A_CRASH ? 0 : stored.waitedUntil(),
                        stored.counts(),
                        stored.refusal());
                return super.adopt(known, isComplete || JobMutants.this == TRUSTS_ANY_READER);
            }

            @Override
            public OptionalLong previous() {
                return JobMutants.this == TRUSTS_NO_READER ? previous : super.previous();
            }
        };
    }

    @Override
    public boolean isStill(Stamp stored, Stamp expected) {
        return this == WRITES_WITHOUT_COMPARING || stored.equals(expected);
    }

    @Override
    public JobRecords records(JobRecords store, String ownId) {
        return new JobRecords() {
            @Override
            public Optional<Condition.Problem> absence() {
                return store.absence();
            }

            @Override
            public Map<String, String> read(Collection<String> ids) {
                return store.read(ids);
            }

            @Override
            public Map<String, String> readAll() {
                return JobMutants.this == TAKES_A_NEW_NAME_FOR_A_NEW_JOB ? Map.of() : store.readAll();
            }

            @Override
            public boolean replace(String id, String expected, String text) {
                return (JobMutants.this == LEAVES_THE_OLD_RECORD_BEHIND && !id.equals(ownId))
                        || store.replace(id, expected, text);
            }
        };
    }

    private static final class Machine extends JobMachine {
        private final JobMutants mistake;
        private boolean hasLeftOutAWrite;
        private boolean hasEndedEarly;
        private long lastNow;

        Machine(JobMutants mistake, JobTerm term) {
            super(term, new WrongTakeover(mistake, term), new WrongBacklog(mistake, term));
            this.mistake = mistake;
        }

        @Override
        public List<JobAction> step(Turn turn, long now) {
            lastNow = now;
            List<JobAction> actions = new ArrayList<>();
            for (JobAction action : super.step(mistake == IGNORES_THE_GROUP ? turn() : turn, now)) {
                if (action instanceof JobAction.Write write) {
                    actions.addAll(insteadOf(write, turn, now));
                } else {
                    actions.add(action);
                }
            }
            return actions;
        }

        private List<JobAction> insteadOf(JobAction.Write write, Turn turn, long now) {
            if (mistake == WRITES_NOTHING_AT_THE_START && write.begins().isEmpty() && !hasLeftOutAWrite) {
                hasLeftOutAWrite = true;
                written(now);
                return step(turn, now);
            }
            hasLeftOutAWrite = true;
            if (mistake == STARTS_BEFORE_THE_WRITE && write.begins().isPresent()) {
                return List.of(write, new JobAction.Start(write.begins().get()));
            }
            RunRecord stopped = write.record().open().filter(Entries::isStopped).orElse(null);
            if (mistake == STOPS_BEFORE_THE_WRITE && stopped != null) {
                return List.of(write, new JobAction.Stop(stopped));
            }
            return List.of(write);
        }

        @Override
        public boolean stopRun(RunId id, String asker) {
            RunId present = record().flatMap(JobRecord::open).map(RunId::of).orElse(id);
            return super.stopRun(mistake == STOPS_WHATEVER_RUNS ? present : id, asker);
        }

        @Override
        public void timedOut() {
            super.timedOut();
            if (mistake == TAKES_A_TIMEOUT_FOR_THE_END) {
                super.ended(Outcome.TIMED_OUT, "", lastNow);
                hasEndedEarly = true;
            }
        }

        @Override
        public void ended(Outcome outcome, String detail, long now) {
            if (!hasEndedEarly) {
                super.ended(outcome, detail, now);
            }
            hasEndedEarly = false;
        }

        @Override
        public void conflict(Optional<JobRecord> stored, boolean isOlder, long now) {
            if (mistake == TAKES_A_CONFLICT_FOR_A_WRITE) {
                written(now);
            } else {
                super.conflict(stored, isOlder && mistake != TAKES_AN_OLD_RECORD_FOR_A_NEW_ONE, now);
            }
        }

        @Override
        public void writeFailed(long now) {
            if (mistake != KEEPS_ITS_PLACE_WHEN_REFUSED) {
                super.writeFailed(mistake == KEEPS_ITS_TURN_WHEN_REFUSED ? 0 : now);
            }
        }

        @Override
        public void held(boolean isCertain) {
            super.held(isCertain || mistake == TAKES_THE_KEY_FOR_CERTAIN);
        }

        @Override
        boolean isReady(Turn turn) {
            return mistake == BEGINS_DURING_ANOTHER_WRITE
                    ? turn == Turn.FREE && turn() == Turn.FREE
                    : super.isReady(turn);
        }

        @Override
        boolean isOfLaterTerm(JobRecord other) {
            return mistake != TAKES_A_LATER_TERM_FOR_AN_EARLIER && super.isOfLaterTerm(other);
        }

        @Override
        boolean mayWrite() {
            return mistake == WRITES_ON_WHEN_SUPERSEDED || super.mayWrite();
        }

        @Override
        boolean mayStart(long time, boolean byHand, long now) {
            return super.mayStart(mistake == STARTS_WHATEVER_THE_WRITE_TOOK ? now : time, byHand, now);
        }

        @Override
        boolean isStale(long now) {
            return mistake != STARTS_WHATEVER_THE_WRITE_TOOK && super.isStale(now);
        }

        @Override
        long waitFor(Found what) {
            return mistake == WAITS_FOR_NO_TEXT ? 0 : super.waitFor(what);
        }
    }

    private static final class WrongTakeover extends ResumePoint {
        private final JobMutants mistake;
        private final JobTerm term;

        WrongTakeover(JobMutants mistake, JobTerm term) {
            super(term);
            this.mistake = mistake;
            this.term = term;
        }

        @Override
        boolean isOfFormerName(JobRecord record) {
            return mistake != INHERITS_A_RETRY && super.isOfFormerName(record);
        }

        @Override
        boolean isComplete(Found found) {
            JobRecord record = found.record().orElse(null);
            return record != null
                    && switch (mistake) {
                        case TRUSTS_ANY_STORED_RECORD -> true;
                        case TRUSTS_A_TERM_THAT_HAS_NOT_STOPPED ->
                            term.previous().orElse(-1) == record.term();
                        case TRUSTS_THE_STOP_OF_ANY_TERM -> record.ending() != Ending.OPEN;
                        case TRUSTS_A_DUMP -> super.isComplete(new Found(true, found.record(), found.former(), false));
                        case TRUSTS_NOTHING -> false;
                        default -> super.isComplete(found);
                    };
        }

        @Override
        JobRecord rescheduled(JobRecord record, boolean complete, long now, List<JobAction> actions) {
            return super.rescheduled(
                    mistake == FORGETS_THE_OLD_SCHEDULE ? record.withDue(JobRecord.NEVER) : record,
                    complete,
                    now,
                    actions);
        }

        @Override
        JobRecord withoutEarlierWait(JobRecord record, boolean stored, long now) {
            JobRecord right =
                    super.withoutEarlierWait(record, stored || mistake == TAKES_ANY_TICK_BACK_WITHOUT_A_STORE, now);
            if (mistake == TAKES_A_TICK_BACK_TO_NOW && right.due() < record.due()) {
                return right.withDue(now);
            }
            return mistake == TAKES_A_RETRY_BACK_TO_NOW && right.retryAt() < record.retryAt()
                    ? right.withRetryAt(now)
                    : right;
        }

        @Override
        JobRecord withoutTickTakenBack(JobRecord record, boolean stored, long now, List<JobAction> actions) {
            return switch (mistake) {
                case TAKES_A_TICK_BACK_FROM_A_DUMP -> withoutEarlierWait(record, stored, now);
                case TRUSTS_THE_POSTPONED_TICK_OF_A_DUMP -> record;
                default -> super.withoutTickTakenBack(record, stored, now, actions);
            };
        }

        @Override
        JobRecord withoutPausedTicks(JobRecord record, boolean complete, List<JobAction> actions) {
            return mistake == KNOWS_ONLY_THE_PAUSE_OF_A_HOLDER && record.ending() != Ending.PAUSED
                    ? record
                    : super.withoutPausedTicks(record, complete, actions);
        }

        @Override
        JobRecord withoutOpenRun(JobRecord record, long now, List<JobAction> actions) {
            if (mistake == FORGETS_A_STOP_AT_A_TAKEOVER && record.open().isPresent()) {
                RunRecord plain = Entries.ended(record.open().get(), Outcome.RUNNING, JobRecord.NEVER, "no stop");
                return super.withoutOpenRun(record.withOpenAs(plain), now, actions);
            }
            return mistake == LEAVES_A_LOST_RUN_OPEN ? record : super.withoutOpenRun(record, now, actions);
        }

        @Override
        JobRecord byThisClock(JobRecord record, long now, List<JobAction> actions) {
            return switch (mistake) {
                case FOLLOWS_ITS_OWN_CLOCK ->
                    record.withDue(Math.min(record.due(), term.ticks().after(now)));
                case TRUSTS_A_WRONG_CLOCK -> record;
                default -> super.byThisClock(record, now, actions);
            };
        }
    }

    private static final class WrongBacklog extends Backlog {
        private final JobMutants mistake;

        WrongBacklog(JobMutants mistake, JobTerm term) {
            super(term);
            this.mistake = mistake;
        }

        /** Takes a full queue for a reason to wait, even if the job is not in it. */
        @Override
        JobRecord review(
                JobRecord record,
                RunRecord run,
                Turn turn,
                boolean isReady,
                boolean isQueued,
                long now,
                List<JobAction> actions) {
            boolean waits = mistake == SETS_A_TIMER_IN_THE_PAST ? turn == Turn.QUEUED : isQueued;
            return super.review(record, run, turn, isReady, waits, now, actions);
        }

        @Override
        boolean isTooLate(long time, boolean byHand, long now) {
            return mistake != RUNS_ANY_LATE_TICK && super.isTooLate(time, byHand, now);
        }

        @Override
        long timeOfOwed(long time) {
            return mistake == LIMITS_A_RATE || mistake == LIMITS_A_RETRY ? time : super.timeOfOwed(time);
        }

        @Override
        JobRecord handOver(JobRecord record) {
            return mistake == FORGETS_THE_WAIT_AT_A_STOP ? record : super.handOver(record);
        }

        @Override
        long skipsAfter(RunRecord run) {
            long right = super.skipsAfter(run);
            return mistake == SKIPS_FOR_A_RUN_THAT_HAS_WAITED && right < Ticks.END_OF_TIME ? 0 : right;
        }

        @Override
        JobRecord settle(JobRecord record, RunRecord run, long now, List<JobAction> actions) {
            JobRecord right = super.settle(record, run, now, actions);
            return mistake == DROPS_TICKS_IN_SILENCE && right.due() != record.due()
                    ? record.withDue(right.due())
                    : right;
        }
    }
}
