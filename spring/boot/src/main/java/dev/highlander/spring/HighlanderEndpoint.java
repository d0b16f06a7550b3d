package dev.highlander.spring;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.Highlander;
import dev.highlander.Location;
import dev.highlander.Locator;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.health.Reachability;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spring.internal.actuator.LastTransitions;
import dev.highlander.spring.internal.actuator.LocksWatch;
import dev.highlander.spring.internal.actuator.SingletonReports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * Reports which instance holds each key, since when, and why a singleton does not run here, and how jobs have run. The endpoint
 * is read-only by default. With {@code management.endpoint.highlander.access=unrestricted} it can also move singletons, and start and stop runs.
 */
@Endpoint(id = "highlander", defaultAccess = Access.READ_ONLY)
public final class HighlanderEndpoint {
    /** The maximum number of keys whose holders one request looks up. */
    private static final int MAX_QUESTIONS = 50;

    private static final long TIMEOUT_MILLIS = 2000;

    private final Locks locks;
    private final Highlander highlander;
    private final LocksWatch watch;
    private final LastTransitions last;

    HighlanderEndpoint(Locks locks, Highlander highlander, LocksWatch watch, LastTransitions last) {
        this.locks = locks;
        this.highlander = highlander;
        this.watch = watch;
        this.last = last;
    }

    /**
     * This instance and its singletons.
     *
     * @param node the name of this instance
     * @param locks the condition of its lock service
     * @param lease the length of the lease, if there is one
     * @param singletons all singletons that are open or switched off, sorted by key
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Overview(
            String node, String locks, @Nullable String lease, List<SingletonReport> singletons)
            implements OperationResponseBody {}

    /** Boot writes an {@link OperationResponseBody} with a mapper of its own, which ignores the application's settings for JSON. */
    private static final class Reports extends ArrayList<SingletonReport> implements OperationResponseBody {
        private static final long serialVersionUID = 1;
    }

    /** Reports all singletons. Asks the lock service for the holders of up to 50 keys on standby, for at most two seconds. */
    @ReadOperation
    public Overview overview() {
        List<SingletonReport> all = report(highlander.singletons());
        addSwitchedOff(all, _ -> true);
        all.sort(Comparator.comparing(SingletonReport::key));
        String condition = watch.verdict().text() + " " + String.join(" ", watch.problems(List.of()));
        return new Overview(
                locks.node().name(),
                condition.strip(),
                locks.guarantee()
                        .lease()
                        .map(lease -> lease.length().toString())
                        .orElse(null),
                all);
    }

    /** Reports the singletons with this key: one, unless the application wraps the key twice. Returns null if there is none. */
    @ReadOperation
    public @Nullable List<SingletonReport> singleton(@Selector String key) {
        List<SingletonReport> found = report(find(key));
        addSwitchedOff(found, key::equals);
        return found.isEmpty() ? null : found;
    }

    /**
     * Reports one job of a singleton with its history, also a listed one. Reads the records of the lock service. Returns null if there is
     * no such job.
     */
    public @Nullable JobReport job(String key, String job) {
        Singleton singleton = find(key).stream().findFirst().orElse(null);
        try {
            return singleton == null
                    ? null
                    : highlander.history().stream()
                            .filter(each -> each.key().equals(singleton.key())
                                    && each.name().equals(job))
                            .findFirst()
                            .map(found -> JobReport.of(found, NodeHealth.listOf(singleton, job)))
                            .orElse(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted before the records were read.", e);
        }
    }

    private void addSwitchedOff(List<SingletonReport> reports, Predicate<String> isMeant) {
        for (String key : watch.switchedOff()) {
            if (isMeant.test(key)
                    && reports.stream().noneMatch(open -> open.key().equals(key))) {
                reports.add(SingletonReports.ofSwitchedOff(key));
            }
        }
    }

    /**
     * Stops a singleton if it runs here, and leaves it to other instances for {@code standAside}. Returns at once.
     *
     * @throws InvalidEndpointRequestException if no singleton has this key, or the duration is out of range
     */
    @WriteOperation
    public List<SingletonReport> stepDown(@Selector String key, Duration standAside) {
        List<Singleton> found = find(key);
        if (found.isEmpty()) {
            throw invalid("There is no singleton with the key " + key + " on this instance.", "no such singleton");
        }
        try {
            found.forEach(singleton -> singleton.stepDown(standAside));
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()), "standAside must be a duration from 0s to 1d, such as 30s");
        }
        return report(found);
    }

    /**
     * Sends a request to all instances, and waits up to a minute until they have carried it out.
     *
     * @param action as on the command line: {@code step-down}, {@code move}, {@code drain}, {@code undrain}, {@code pause},
     *     {@code resume}, {@code start}, {@code stop} or {@code acknowledge}
     * @param name the instance for {@code drain} and {@code undrain}, otherwise the key
     * @param to the instance that should get the key, only for {@code move}
     * @param force whether to take a name that nobody knows. The default is false
     * @param job the job for {@code start}, {@code stop} or {@code acknowledge}, if the key has several
     * @throws InvalidEndpointRequestException if there is no such action, or another parameter does not fit it
     */
    @WriteOperation
    @SuppressWarnings("deprecation") // Boot 3.5 takes a parameter as optional by this annotation only
    public RequestReport request(
            String action,
            String name,
            @org.springframework.lang.Nullable String to,
            @org.springframework.lang.Nullable Boolean force,
            @org.springframework.lang.Nullable String job) {
        Request request = requestOf(action, name, to, job);
        try {
            return RequestReport.of(
                    request, highlander.request(Boolean.TRUE.equals(force) ? request.force() : request), to);
        } catch (LocksUnavailableException | UnsupportedOperationException e) {
            return RequestReport.unavailable(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted before all instances had answered.", e);
        }
    }

    /** Sends a request with {@code force}, so that it takes any name. */
    public RequestReport request(String action, String name, @Nullable String to) {
        return request(action, name, to, true, null);
    }

    private static Request requestOf(String action, String name, @Nullable String to, @Nullable String job) {
        boolean isOfJob = action.equals("start") || action.equals("stop") || action.equals("acknowledge");
        if (job != null && !isOfJob) { // a pause of one job would stop all jobs of its key
            throw invalid(
                    "The action " + action + " takes no job.",
                    "the field job is only for the actions start, stop and acknowledge");
        }
        if (to != null && isOfJob) {
            throw invalid(
                    "A job runs on the holder of its key, not on " + to + ".",
                    "the field to is only for the action move");
        }
        try {
            return switch (action) {
                case "step-down" -> Request.stepDown(Key.parse(name));
                case "move" -> {
                    if (to == null || to.isBlank()) {
                        throw invalid(
                                "There is no instance to move " + name + " to.",
                                "give the instance's name in the field to");
                    }
                    yield Request.move(Key.parse(name), to);
                }
                case "drain" -> Request.drain(name);
                case "undrain" -> Request.undrain(name);
                case "pause" -> Request.pause(Key.parse(name));
                case "resume" -> Request.resume(Key.parse(name));
                case "start" -> job == null ? Request.runNow(Key.parse(name)) : Request.runNow(Key.parse(name), job);
                case "stop" -> job == null ? Request.stop(Key.parse(name)) : Request.stop(Key.parse(name), job);
                case "acknowledge" ->
                    job == null ? Request.acknowledge(Key.parse(name)) : Request.acknowledge(Key.parse(name), job);
                default ->
                    throw invalid(
                            "There is no action " + action + ".",
                            "action must be step-down, move, drain, undrain, pause, resume, start, stop or acknowledge");
            };
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()), "name must be a key, or the name of an instance");
        }
    }

    private static InvalidEndpointRequestException invalid(String message, String reason) {
        return new InvalidEndpointRequestException(message, reason);
    }

    private List<Singleton> find(String key) {
        List<Singleton> equal = find(each -> each.equals(key));
        return equal.isEmpty() ? find(each -> segments(each).equals(segments(key))) : equal;
    }

    private List<Singleton> find(Predicate<String> key) {
        return highlander.singletons().stream()
                .filter(singleton -> key.test(singleton.key().toString()))
                .toList();
    }

    /** Splits a key as a URL does, which drops leading, trailing and repeated slashes. */
    private static List<String> segments(String key) {
        return Stream.of(key.split("/")).filter(each -> !each.isEmpty()).toList();
    }

    private List<SingletonReport> report(List<Singleton> singletons) {
        Map<Key, Holder> holders = holders(singletons);
        Reachability.Verdict verdict = watch.verdict();
        boolean ready = watch.isReady();
        List<SingletonReport> reports = new Reports();
        for (Singleton singleton : singletons) {
            reports.add(SingletonReports.of(
                    singleton,
                    new SingletonReports.Facts(
                            verdict,
                            ready,
                            locks.node().name(),
                            Optional.ofNullable(holders.get(singleton.key())),
                            last.of(singleton.key()),
                            watch.hasStoppedBean(singleton)),
                    singleton.jobs().stream()
                            .map(job -> JobReport.of(job, NodeHealth.listOf(singleton, job.name())))
                            .toList()));
        }
        return reports;
    }

    private Map<Key, Holder> holders(List<Singleton> singletons) {
        Map<Key, CompletableFuture<Optional<Holder>>> asked = new HashMap<>();
        singletons.stream()
                .filter(singleton -> singleton.state() == State.STANDBY && watch.isReady())
                .limit(MAX_QUESTIONS)
                .forEach(singleton ->
                        asked.put(singleton.key(), locks.holder(singleton.key()).toCompletableFuture()));
        Map<Key, Holder> holders = new HashMap<>();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        asked.forEach((key, answer) -> {
            try {
                answer.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS)
                        .ifPresent(holder -> holders.put(key, holder));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException _) {
                // The holder stays unknown. The report shows the condition of the lock service instead.
            }
        });
        singletons.stream()
                .filter(singleton -> singleton.term().isPresent() && watch.isReady())
                .limit(MAX_QUESTIONS)
                .forEach(singleton -> holders.putIfAbsent(
                        singleton.key(),
                        new Holder(locks.node().name(), Optional.empty(), OptionalLong.empty(), Optional.empty())));
        askForRest(holders, end);
        return holders;
    }

    /** Asks holders for their address, their token and the start of their term, because some lock services know only a holder's name. */
    private void askForRest(Map<Key, Holder> holders, long end) {
        List<Locator> asked = holders.keySet().stream().map(highlander::locate).toList();
        try {
            for (Locator locator : asked) {
                locator.await(Location::isKnown, Duration.ofNanos(Math.max(0, end - System.nanoTime())))
                        .ifPresent(where -> holders.computeIfPresent(
                                locator.key(), (_, holder) -> SingletonReports.complete(holder, where)));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            asked.forEach(Locator::close);
        }
    }
}
