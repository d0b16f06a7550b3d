package dev.highlander.internal.job.schedule;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.RecordChain;
import dev.highlander.internal.job.schedule.JobSim.Job;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Condition;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The records of a renamed job in a {@link JobSim}. The real {@link RecordChain} uses them, and any of its writes may fail. */
final class SimulatedRename {
    private static final Key KEY = Key.of("key");

    enum Version {
        /** The first name. Its record names no other, so any release treats it alike. */
        OLD("run"),
        RENAMED("sendDigest");

        final String job;

        Version(String job) {
            this.job = job;
        }

        String id() {
            return JobRecord.idOf(KEY, job);
        }
    }

    private final JobSim sim;
    private final Map<String, String> texts = new HashMap<>();
    private Version latest = Version.OLD;
    private boolean isForgotten;

    SimulatedRename(JobSim sim) {
        this.sim = sim;
    }

    Job job() {
        Schedule schedule = sim.chance(50) ? Schedule.cron("* * * * *") : Schedule.fixedRate(Duration.ofSeconds(45));
        return new Job(spec(Version.OLD, schedule), 10 * JobSim.SECOND);
    }

    JobSpec renamed(JobSpec old) {
        return spec(Version.RENAMED, old.schedule());
    }

    private static JobSpec spec(Version version, Schedule schedule) {
        return JobSpec.of(version.job, schedule, run -> {}).retries(2, Duration.ofSeconds(8));
    }

    /** Chooses the version of the next holder. */
    Version nextVersion() {
        latest = isForgotten || (!texts.isEmpty() && sim.chance(60)) ? Version.RENAMED : Version.OLD;
        return latest;
    }

    /** An operator forgets the old record when the deployment is over. */
    void forget() {
        if (latest == Version.RENAMED && stampOf(Version.OLD).equals(stampOf(Version.RENAMED))) {
            texts.remove(Version.OLD.id());
            isForgotten = true;
        }
    }

    private Stamp stampOf(Version version) {
        return stampOf(texts.getOrDefault(version.id(), ""));
    }

    static Stamp stampOf(String text) {
        return SharedRecord.of("", text).stamp();
    }

    RecordChain read(Version version) {
        JobRecords store = store(version);
        String schedule = JobRecord.fitted(sim.jobs.get(0).spec.schedule().toString());
        return RecordChain.read(
                store,
                KEY,
                version.job,
                () -> RecordChain.predecessor(store.readAll().values(), schedule)
                        .map(JobRecord::id),
                version.id()::equals);
    }

    JobRecords store(Version user) {
        return sim.parts.records(new Store(), user.id());
    }

    private final class Store implements JobRecords {
        @Override
        public Optional<Condition.Problem> absence() {
            return Optional.empty();
        }

        @Override
        public Map<String, String> read(Collection<String> ids) {
            Map<String, String> found = readAll();
            found.keySet().retainAll(ids);
            return found;
        }

        @Override
        public Map<String, String> readAll() {
            return new HashMap<>(texts);
        }

        @Override
        public boolean replace(String id, String expected, String text) {
            if (sim.isStormy() && sim.chance(5)) {
                sim.aim();
                throw new LocksUnavailableException("The store does not answer.", null);
            }
            boolean isAsExpected = texts.getOrDefault(id, "").equals(expected);
            if (isAsExpected) {
                boolean isCopy =
                        texts.values().stream().anyMatch(other -> !stampOf(text).isAfter(stampOf(other)));
                texts.put(id, text);
                if (!isCopy) {
                    sim.judge.stored(sim.jobs.get(0), JobRecord.parse(text).orElseThrow());
                }
            }
            return isAsExpected;
        }
    }
}
