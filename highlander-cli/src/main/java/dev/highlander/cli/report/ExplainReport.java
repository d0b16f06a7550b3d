package dev.highlander.cli.report;

import static dev.highlander.spi.Explanation.atMost;

import dev.highlander.internal.job.schedule.Outlast;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.Listen;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code highlander explain}: the guarantee and the costs of a configuration, as text or JSON.
 *
 * @param place where keys are kept
 * @param texts the part of the explanation that the lock service supplies
 * @param found the result of a trial connection; null if there was none
 */
public record ExplainReport(
        String place,
        String namespace,
        String node,
        Stop stop,
        Explanation texts,
        @Nullable Finding found) {
    /** The time from the grant of a key to the first sign of a small command, on an idle machine. {@code CommandDrill} measures it. */
    private static final Duration START = Duration.ofMillis(100);

    /**
     * How the command is stopped.
     *
     * @param grace how long the command may take to stop
     * @param scripts how long the scripts of {@code --on-change} may take in addition
     * @param killedOnLoss whether the command is killed without a grace when its key is lost
     * @param afterFreeze the action of its guard when a frozen machine resumes
     * @param listen where its guard listens for other nodes
     */
    public record Stop(Duration grace, Duration scripts, boolean killedOnLoss, String afterFreeze, Listen listen) {
        public Explanation.Stop forLockService() {
            return new Explanation.Stop(grace, killedOnLoss, listen.isOn());
        }

        private String address() {
            return listen.address().isPresent()
                    ? listen.toString()
                    : (listen.port() == 0 ? "a free port" : "port " + listen.port())
                            + " of the private address that leads to the lock service";
        }

        private boolean isLoopback() {
            return listen.address()
                    .filter(at -> at.getAddress().isLoopbackAddress())
                    .isPresent();
        }
    }

    /**
     * The result of a trial connection.
     *
     * @param condition the state of the connection, as a sentence
     * @param roundTrip the time of one request to the lock service; null if a request failed
     */
    public record Finding(String condition, @Nullable Duration roundTrip) {}

    public ExplainReport with(Finding finding) {
        return new ExplainReport(place, namespace, node, stop, texts, finding);
    }

    private Guarantee guarantee() {
        return texts.guarantee();
    }

    private @Nullable Duration lease() {
        return guarantee().lease().map(Lease::length).orElse(null);
    }

    /** The longest time from a signal until the process has ended: the grace, the scripts, and the release within a lease. */
    private Duration longestStop() {
        Duration lease = lease();
        Duration ended = stop.grace.plus(stop.scripts);
        return lease == null ? ended : ended.plus(lease);
    }

    /** The inequalities that do not hold, each as a sentence with its remedy. */
    public List<String> broken(@Nullable Duration takeoverWithin, @Nullable Duration stopWithin) {
        List<String> broken = new ArrayList<>();
        if (takeoverWithin != null) {
            texts.tooSlowFor(takeoverWithin).ifPresent(why -> broken.add("--takeover-within: " + why));
        }
        Duration lease = lease();
        if (stopWithin != null && longestStop().compareTo(stopWithin) > 0) {
            broken.add("--stop-within: grace " + atMost(stop.grace)
                    + (stop.scripts.isZero() ? "" : " + scripts of --on-change " + atMost(stop.scripts))
                    + (lease == null ? "" : " + lease " + atMost(lease))
                    + " ≤ " + atMost(stopWithin) + " does not hold, since the left side is "
                    + atMost(longestStop()) + ". Allow more time for a stop, or give a shorter --grace"
                    + (lease == null ? "." : " or --lease."));
        }
        if (found != null && found.roundTrip != null && lease != null) {
            Duration limit = Duration.ofNanos(new Lease(lease).replyLimit());
            if (found.roundTrip.multipliedBy(2).compareTo(limit) > 0) {
                broken.add("--lease: 2 × round trip " + atMost(found.roundTrip) + " ≤ 0.3 × lease "
                        + atMost(lease) + " does not hold, so a little load would lose the key. Give a"
                        + " longer --lease, or bring the node closer to the database.");
            }
        }
        return broken;
    }

    /** The gain and the price of reservations. */
    private List<String> jobs(Optional<Duration> outlast) {
        Duration length = new Outlast(outlast, guarantee().lease().orElse(Lease.DEFAULT)).length();
        if (length.isZero()) {
            return List.of(
                    "With --outlast 0, runs reserve nothing, and an outage stops them as above. This node still waits for the reservations of others.");
        }
        return List.of(
                "A run reserves its key, and goes on through an outage of up to " + DurationText.of(length)
                        + (outlast.isPresent() ? "." : ". --outlast sets another time."),
                "The price: after a crash, a freeze or a cut during a run, all jobs of the key wait up to "
                        + DurationText.of(Reservation.waitingTime(length))
                        + " longer than above, unless fast takeover proves the death. --takeover-within does not count that wait.",
                "On Linux, a Java application that is restarted on the same machine or in the same pod ends that wait one lease after its start. The restart of an agent does not.",
                "This needs stored records on Postgres, SQL tables, Kubernetes, MongoDB or "
                        + (outlast.isPresent() ? "Redis" : "a durable Redis")
                        + ", and 0.5.0 or newer on all nodes of the namespace.",
                "While a run goes on without its lock, two copies can run if an older node starts, if the lock service loses the reservation, or if somebody ends it with 'highlander unreserve'.",
                "For Java jobs, clones of a running machine need different host names, and a job's subprocesses must die with its JVM.");
    }

    /** {@code outlast} is the setting of that name. */
    public String text(Optional<Duration> outlast) {
        List<String> lines = new ArrayList<>();
        Duration lease = lease();
        lines.add(place + ", namespace " + namespace + ", node " + node);
        lines.add((lease == null ? "Grace " : "Lease " + atMost(lease) + texts.afterLease() + ", grace ")
                + atMost(stop.grace) + ".");
        lines.add("");
        lines.add("What is guaranteed");
        lines.add("  One copy of the command while all is well" + texts.afterOneCopy() + ".");
        texts.harmlessOutage()
                .ifPresent(limit -> lines.add("  An outage of up to " + DurationText.of(limit)
                        + " (0.3 leases) stops nothing, unless the key is shared with other"
                        + " programs. A longer one stops the command, but a job can outlast it: see below."));
        lines.add("  " + (guarantee().neverTwo() ? "Never two" : "Two copies are possible") + "; worst overlap "
                + guarantee()
                        .bounds()
                        .overlap()
                        .map(most -> most.isZero() ? "0 s" : atMost(most))
                        .orElse("without bound")
                + texts.afterOverlap() + ".");
        if (lease != null) {
            lines.add("  A machine that was frozen for longer than the lease resumes with the old command: "
                    + stop.afterFreeze + ".");
        }
        lines.add(
                guarantee().tokensFence()
                        ? "  Tokens fence: HIGHLANDER_TOKEN grows with each term, and a resource may refuse a smaller one."
                        : "  Tokens do not fence: two holders can have tokens in any order.");
        lines.add("");
        lines.add(
                "What happens to the node that runs it, what becomes of its copy, and when the next one starts at most");
        texts.cases()
                .forEach(each -> lines.add("  " + each.what() + "\n      its copy: " + each.copy()
                        + "\n      the next one: " + each.next()));
        lines.add("  Add about " + atMost(START) + " for the start of the command, and more on a busy machine.");
        lines.add("");
        if (texts.harmlessOutage().isPresent()) {
            lines.add(
                    "What differs for scheduled jobs of an agent or an application, but not for daemons or 'highlander run'");
            jobs(outlast).forEach(each -> lines.add("  " + each));
            lines.add("");
        }
        lines.add("What it costs");
        texts.costs().forEach(each -> lines.add("  " + each));
        if (stop.listen.isOn()) {
            lines.add("  A guard that is a small JVM, and answers other nodes at " + stop.address()
                    + (stop.isLoopback() ? ", a loopback address: only those on this machine." : "."));
        }
        lines.add("  Up to " + atMost(longestStop()) + " from SIGTERM until the process has ended: give it that"
                + " time, in terminationGracePeriodSeconds or TimeoutStopSec.");
        lines.add("");
        lines.add("What that rests on");
        texts.assumptions().forEach(each -> lines.add("  " + each));
        if (stop.listen.isOn()) {
            lines.add("  Nobody refuses connections to " + stop.address()
                    + " on behalf of a guard that lives: no firewall, no service address, no proxy.");
        }
        if (found != null) {
            lines.add("");
            lines.add("What was found");
            lines.add("  " + found.condition);
            if (found.roundTrip != null) {
                lines.add("  A question was answered after "
                        + String.format(Locale.ROOT, "%.1f ms", found.roundTrip.toNanos() / 1e6)
                        + (lease == null
                                ? "."
                                : "; one that takes "
                                        + atMost(Duration.ofNanos(new Lease(lease).replyLimit()))
                                        + " counts as an outage."));
            }
        }
        return String.join("\n", lines);
    }

    public String json() {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("place", place);
        json.put("namespace", namespace);
        json.put("node", node);
        json.put("neverTwo", guarantee().neverTwo());
        json.put("tokensFence", guarantee().tokensFence());
        json.put("worstOverlapMillis", millis(guarantee().bounds().overlap().orElse(null)));
        json.put("leaseMillis", millis(lease()));
        json.put("harmlessOutageMillis", millis(texts.harmlessOutage().orElse(null)));
        json.put("graceMillis", millis(stop.grace));
        json.put(
                "graceOnLossMillis",
                millis(guarantee().lease().map(texts.stop()::graceOnLoss).orElse(null)));
        json.put("onLoss", stop.killedOnLoss ? "kill" : "term");
        json.put("listen", stop.listen.isOn() ? stop.listen.toString() : null);
        json.put("longestStopMillis", millis(longestStop()));
        Map<String, @Nullable Object> takeover = new LinkedHashMap<>();
        texts.cases()
                .forEach(each -> takeover.put(
                        each.id() + "Millis",
                        millis(guarantee().bounds().takeoverAfter(each.mishap()).orElse(null))));
        json.put("takeover", takeover);
        json.put("startMillis", START.toMillis());
        json.putAll(texts.facts());
        json.put("found", found == null ? null : json(found));
        return Json.pretty(json);
    }

    private static Map<String, @Nullable Object> json(Finding found) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("ready", true);
        json.put("condition", found.condition);
        json.put("roundTripMicros", found.roundTrip == null ? null : found.roundTrip.toNanos() / 1_000);
        return json;
    }

    private static @Nullable Long millis(@Nullable Duration time) {
        return time == null ? null : (Long) time.toMillis();
    }
}
