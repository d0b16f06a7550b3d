package dev.highlander.cli.run;

import dev.highlander.SingletonListener;
import dev.highlander.Standstill;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.cli.log.JsonLine;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state of a run, as JSON. It is built from events, and needs no I/O. */
final class StatusPage implements SingletonListener, StatusServer.Page {
    /**
     * The facts of a run that never change.
     *
     * @param lease the lease of the lock service; empty if a key can't be lost
     */
    record Facts(String key, String namespace, String node, String program, Optional<Lease> lease) {}

    private final Facts facts;
    private final LongSupplier clock;
    private final Health health;
    private State state = State.STANDBY;
    private Instant since;
    private OptionalLong token = OptionalLong.empty();
    private long starts;
    private Supplier<Optional<Standstill>> standstill = Optional::empty;
    private Supplier<Optional<Problem>> labelProblem = Optional::empty;
    private BooleanSupplier interrupted = () -> false;

    /** {@code clock} is {@link System#nanoTime()}, or a substitute in tests. */
    StatusPage(Facts facts, LongSupplier clock, Instant now) {
        this.facts = facts;
        this.clock = clock;
        this.since = now;
        this.health = Health.of(facts.lease.orElse(Lease.DEFAULT), clock.getAsLong());
    }

    @Override
    public synchronized void changed(Transition transition) {
        state = transition.to();
        since = transition.at();
        token = state.hasChild() ? transition.token() : OptionalLong.empty();
        if (state == State.RUNNING) {
            starts++;
        }
    }

    /** {@code of} supplies the standstill that keeps this node from running the command. */
    synchronized void standstill(Supplier<Optional<Standstill>> of) {
        standstill = of;
    }

    synchronized void labelProblem(Supplier<Optional<Problem>> of) {
        labelProblem = of;
    }

    synchronized void interrupted(BooleanSupplier of) {
        interrupted = of;
    }

    synchronized void condition(Condition condition) {
        health.condition(condition, clock.getAsLong());
    }

    @Override
    public synchronized boolean isHealthy() {
        return health.complaint(state, clock.getAsLong()).isEmpty();
    }

    /** The command runs here, and is ready. */
    @Override
    public synchronized boolean isReady() {
        return state == State.RUNNING;
    }

    @Override
    public synchronized String health() {
        return JsonLine.of(healthFields());
    }

    @Override
    public synchronized String readiness() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("ready", isReady());
        fields.put("state", state);
        return JsonLine.of(fields);
    }

    @Override
    public synchronized String state() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("key", facts.key);
        fields.put("namespace", facts.namespace);
        fields.put("node", facts.node);
        fields.put("command", facts.program);
        fields.put("state", state);
        fields.put("since", since.truncatedTo(ChronoUnit.MILLIS));
        fields.put("ready", isReady());
        fields.put("token", token.isPresent() ? (Long) token.getAsLong() : null);
        fields.put("starts", starts);
        fields.put(
                "leaseMillis",
                facts.lease.map(lease -> lease.length().toMillis()).orElse(null));
        fields.put("standstill", standstill.get().orElse(null));
        labelProblem.get().ifPresent(problem -> fields.put("labelProblem", Health.fields(problem)));
        if (interrupted.getAsBoolean()) {
            fields.put("interrupted", true);
        }
        fields.put("health", healthFields());
        fields.put("lockService", Health.fields(health.present()));
        return JsonLine.of(fields);
    }

    private Map<String, @Nullable Object> healthFields() {
        return Health.fields(health.complaint(state, clock.getAsLong()));
    }
}
