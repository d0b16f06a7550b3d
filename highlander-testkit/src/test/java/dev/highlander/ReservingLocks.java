package dev.highlander;

import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.testkit.FakeLocks;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Gives {@link FakeLocks} a place for reservations, which a test can read, change and cut off. */
final class ReservingLocks implements ReservationShelf {
    final Map<String, String> records = new ConcurrentHashMap<>();
    final AtomicInteger reads = new AtomicInteger();
    final AtomicInteger looks = new AtomicInteger();
    final AtomicInteger usesOfRecords = new AtomicInteger();
    volatile List<String> unmarked = List.of();
    volatile Map<String, String> busy = Map.of();
    volatile Optional<String> jdbcUrl = Optional.empty();
    volatile Supplier<List<SilentTransaction>> silent = List::of;
    volatile String refused = "";
    volatile Runnable beforeRequest = () -> {};
    volatile boolean isAway;
    volatile boolean isUrgent;
    volatile boolean refusesWrites;
    volatile boolean hasOtherTables;
    volatile boolean stopsOnOutage;
    volatile boolean isVolatile;
    volatile boolean promisesOneCopy;
    volatile boolean seesEnds;
    volatile Optional<LockScope> scope = Optional.empty();

    Locks around(FakeLocks fake) {
        return (Locks) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Locks.class, Source.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("jobRecords")) {
                        usesOfRecords.incrementAndGet();
                    }
                    if (method.getName().equals("guarantee") && promisesOneCopy) {
                        return new Guarantee(
                                true,
                                true,
                                fake.guarantee().lease(),
                                fake.guarantee().bounds());
                    }
                    if (method.getName().equals("claim") && seesEnds) {
                        return fake.claim((Key) arguments[0], new SeenEnds((Claimant) arguments[1]));
                    }
                    return method.getDeclaringClass() == Source.class ? this : method.invoke(fake, arguments);
                });
    }

    private void reach() {
        beforeRequest.run();
        if (isAway) {
            throw new LocksUnavailableException("The server is away.", null);
        }
    }

    @Override
    public boolean covers(Key key) {
        return true;
    }

    @Override
    public boolean reserves(boolean isSet) {
        return !stopsOnOutage && (isSet || !isVolatile);
    }

    @Override
    public Map<String, String> read(Collection<String> ids) {
        reach();
        reads.incrementAndGet();
        return Map.copyOf(records);
    }

    @Override
    public boolean replace(String id, String expected, String text) {
        reach();
        if (refusesWrites || id.equals(refused)) {
            throw new LocksUnavailableException("There is no table.", null);
        }
        if (text.isEmpty()) {
            return records.remove(id, expected);
        }
        return expected.isEmpty() ? records.putIfAbsent(id, text) == null : records.replace(id, expected, text);
    }

    @Override
    public boolean reserve(String id, String expected, String text) {
        if (hasOtherTables) {
            throw new LocksUnavailableException("The tables have changed.", null);
        }
        return replace(id, expected, text);
    }

    @Override
    public List<String> unmarkedNodes() {
        reach();
        looks.incrementAndGet();
        return unmarked;
    }

    @Override
    public Map<String, String> busySessions() {
        reach();
        return busy;
    }

    @Override
    public void reconnectUrgently(boolean urgent) {
        isUrgent = urgent;
    }

    @Override
    public Optional<LockScope> scope() {
        return scope;
    }

    @Override
    public List<SilentTransaction> silentTransactions(Duration atLeast) {
        return silent.get();
    }

    @Override
    public Optional<String> jdbcUrl() {
        return jdbcUrl;
    }
}
