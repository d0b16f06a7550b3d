package dev.highlander.testkit;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.NoteBoard;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.annotation.concurrent.GuardedBy;

/** The records of jobs of a {@link FakeLocks}, in memory. */
final class FakeJobRecords implements JobRecords {
    private static final Problem OFF = new Problem(
            "JOBS_NOT_STORED",
            "These locks store no records of jobs.",
            "Call FakeLocks.storeJobRecords(true) to store them.");

    private final BooleanSupplier isCutOff;

    @GuardedBy("itself")
    private final Map<String, String> texts = new HashMap<>();

    private volatile boolean isOn = true;

    FakeJobRecords(BooleanSupplier isCutOff) {
        this.isCutOff = isCutOff;
    }

    void switchOn(boolean on) {
        isOn = on;
    }

    @Override
    public Optional<Problem> absence() {
        if (isOn && isCutOff.getAsBoolean()) {
            throw new LocksUnavailableException(
                    "These locks are cut off to simulate an outage. Call FakeLocks.reconnect().", null);
        }
        return isOn ? Optional.empty() : Optional.of(OFF);
    }

    @Override
    public Map<String, String> read(Collection<String> ids) {
        requirePresent();
        Map<String, String> found = new HashMap<>();
        synchronized (texts) {
            for (String id : ids) {
                Optional.ofNullable(texts.get(id)).ifPresent(text -> found.put(id, text));
            }
        }
        return found;
    }

    @Override
    public Map<String, String> readAll() {
        requirePresent();
        synchronized (texts) {
            return Map.copyOf(texts);
        }
    }

    @Override
    public boolean replace(String id, String expected, String text) {
        NoteBoard.check(id, text);
        requirePresent();
        synchronized (texts) {
            if (!texts.getOrDefault(id, "").equals(expected)) {
                return false;
            }
            texts.compute(id, (_, _) -> text.isEmpty() ? null : text);
            return true;
        }
    }

    private void requirePresent() {
        if (absence().isPresent()) {
            throw new LocksUnavailableException(OFF.toString(), null);
        }
    }
}
