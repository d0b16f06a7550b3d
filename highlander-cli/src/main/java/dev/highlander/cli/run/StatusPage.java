package dev.highlander.cli.run;

import dev.highlander.Singleton;
import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of a run, as JSON. It is built from events, and needs no I/O. */
final class StatusPage implements SingletonListener, StatusServer.Page {
    /** The facts of a run that never change. */
    record Facts(String key, String namespace, String program) {}

    private final Facts facts;
    private final Locks locks;
    private final Health health;
    private volatile Optional<Singleton> singleton = Optional.empty();
    private State state = State.STANDBY;
    private Instant since;
    private OptionalLong token = OptionalLong.empty();
    private long starts;

    StatusPage(Facts facts, Locks locks) {
        this.facts = facts;
        this.locks = locks;
        this.since = locks.time().instant();
        this.health = new Health(locks);
    }

    @Override
    public void opened(Singleton opened) {
        singleton = Optional.of(opened);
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

    @Override
    public Map<String, @Nullable Object> health() {
        return health.fields(singleton.stream().toList(), List.of());
    }

    /** A run is ready when its command runs here. */
    @Override
    public synchronized Map<String, Object> readiness() {
        return new TreeMap<>(Map.of("ready", state == State.RUNNING, "state", state));
    }

    @Override
    public synchronized Map<String, @Nullable Object> state() {
        Optional<Duration> lease = locks.guarantee().lease().map(Lease::length);
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("key", facts.key);
        fields.put("namespace", facts.namespace);
        fields.put("node", locks.node().name());
        fields.put("command", facts.program);
        fields.put("state", state);
        fields.put("since", since.truncatedTo(ChronoUnit.MILLIS));
        fields.put("ready", state == State.RUNNING);
        fields.put("token", token.isPresent() ? (Long) token.getAsLong() : null);
        fields.put("starts", starts);
        fields.put("leaseMillis", lease.map(Duration::toMillis).orElse(null));
        fields.put("standstill", singleton.flatMap(Singleton::standstill).orElse(null));
        singleton.flatMap(Singleton::labelProblem).ifPresent(why -> fields.put("labelProblem", Health.fields(why)));
        singleton.filter(Singleton::isHoldInterrupted).ifPresent(_ -> fields.put("interrupted", true));
        fields.put("health", health());
        fields.put("lockService", Health.fields(locks.condition()));
        return fields;
    }
}
