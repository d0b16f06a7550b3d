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

    /** The limits that this configuration can exceed, each as a sentence with its remedy. */
    public List<String> broken(@Nullable Duration takeoverWithin, @Nullable Duration stopWithin) {
        List<String> broken = new ArrayList<>();
        if (takeoverWithin != null) {
            texts.tooSlowFor(takeoverWithin).ifPresent(why -> broken.add("--takeover-within: " + why));
        }
        Duration lease = lease();
        if (stopWithin != null && longestStop().compareTo(stopWithin) > 0) {
            broken.add("--stop-within: A shutdown can take " + atMost(longestStop()) + ", but you allow "
                    + atMost(stopWithin) + ". Allow more time, or shorten --grace"
                    + (lease == null ? "" : " or --lease")
                    + (stop.scripts.isZero()
                            ? "."
                            : ". The scripts of --on-change can take " + atMost(stop.scripts) + " of that time."));
        }
        if (found != null && found.roundTrip != null && lease != null) {
            Duration limit = Duration.ofNanos(new Lease(lease).replyLimit());
            if (found.roundTrip.multipliedBy(2).compareTo(limit) > 0) {
                broken.add("--lease: The lock service took " + atMost(found.roundTrip) + " to answer, and "
                        + atMost(limit) + " counts as an outage, so a little load would lose the key. Set a"
                        + " longer --lease, or move the node closer to the lock service.");
            }
        }
        return broken;
    }

    /** The gain and the price of reservations. */
    private List<String> jobs(Optional<Duration> outlast) {
        Duration length = new Outlast(outlast, guarantee().lease().orElse(Lease.DEFAULT)).length();
        if (length.isZero()) {
            return List.of(
                    "With --outlast 0, runs and components reserve nothing, so an outage stops them like any command.",
                    "This node still waits for the reservations of other nodes.");
        }
        return List.of(
                "A job reserves its key while it runs, so the run survives an outage of up to "
                        + DurationText.of(length) + (outlast.isPresent() ? "." : " (--outlast)."),
                "In return, if its node is killed, frozen or cut off during a run, the takeover takes up to "
                        + DurationText.of(Reservation.waitingTime(length)) + " longer.",
                "All jobs that share the key wait for this extra time.",
                "A component or another singleton with an outageGrace reserves that time for its stop, which adds 1.25 times as much.",
                "With fast takeover, a Java application (not an agent) skips the extra time if it can confirm over the network that the old process is dead.",
                "If a crashed Java application (not an agent) restarts on the same Linux machine or pod, the extra time ends one lease after the restart.",
                "Reservations need job records on Postgres, SQL tables, Kubernetes, MongoDB or "
                        + (outlast.isPresent() ? "Redis." : "a durable Redis."),
                "During a long outage, a second copy can start if the reservation is lost, ignored, or ended with 'highlander unreserve'. See \"Conditions\" in docs/reference/lock-services.md.",
                "If you clone a running machine that has Java jobs, give each clone its own host name.",
                "If a Java job starts subprocesses, make sure that they die with the JVM.");
    }

    private List<String> promises() {
        List<String> lines = new ArrayList<>();
        lines.add("Normally, one copy of the command runs" + texts.afterOneCopy() + ".");
        texts.harmlessOutage()
                .ifPresent(
                        limit -> lines.add(
                                "An outage of up to " + DurationText.of(limit)
                                        + " stops nothing, unless another library shares the key. A scheduled job survives longer ones."));
        String overlap = guarantee().neverTwo()
                ? "Two copies never run at once" + (lease() == null ? "" : ", except for a moment after a freeze")
                : "Two copies can run at once for "
                        + guarantee()
                                .bounds()
                                .overlap()
                                .map(max -> "up to " + atMost(max))
                                .orElse("an unlimited time");
        lines.add(overlap + texts.afterOverlap() + ".");
        if (lease() != null) {
            lines.add(
                    "If a whole machine is frozen for longer than the lease, it wakes up with the old copy still running.");
            lines.add("The guard, a helper process beside the command, then " + stop.afterFreeze + ".");
        }
        lines.add(
                guarantee().tokensFence()
                        ? "Each new copy gets a higher HIGHLANDER_TOKEN, so a resource can reject the writes of an old copy."
                        : "HIGHLANDER_TOKEN can't be used for fencing here, because a new copy may get a lower token than an old one.");
        return lines;
    }

    private List<String> failures() {
        List<String> lines = new ArrayList<>();
        texts.cases()
                .forEach(each -> lines.add(
                        each.what() + ".\n      Old copy: " + each.copy() + ".\n      Takeover: " + each.next() + "."));
        lines.add("To each takeover, add about " + atMost(START)
                + " for the command to start, and more on a busy machine.");
        return lines;
    }

    private List<String> costs() {
        List<String> lines = new ArrayList<>(texts.costs());
        if (stop.listen.isOn()) {
            lines.add("The guard is a small JVM, which answers other nodes at " + stop.address()
                    + (stop.isLoopback() ? ". Only nodes on this machine can reach that address." : "."));
        }

        return lines;
    }

    private List<String> conditions() {
        List<String> lines = new ArrayList<>(texts.assumptions());
        if (stop.listen.isOn()) {
            lines.add("No firewall or proxy may refuse connections to " + stop.address()
                    + ", because other nodes would take this one for dead.");
        }
        return lines;
    }

    private List<String> findings(Finding finding) {
        Duration lease = lease();
        if (finding.roundTrip == null) {
            return List.of(finding.condition);
        }
        return List.of(
                finding.condition,
                String.format(Locale.ROOT, "It answered in %.1f ms.", finding.roundTrip.toNanos() / 1e6)
                        + (lease == null
                                ? ""
                                : " A delay of " + atMost(Duration.ofNanos(new Lease(lease).replyLimit()))
                                        + " would count as an outage."));
    }

    private static String section(String title, List<String> lines) {
        return "\n\n" + title + "\n  " + String.join("\n  ", lines);
    }

    /** {@code outlast} is the setting of that name. */
    public String text(Optional<Duration> outlast) {
        Duration lease = lease();
        return place + ", namespace " + namespace + ", node " + node
                + (lease == null
                        ? ""
                        : "\nThe lease is " + atMost(lease) + texts.afterLease()
                                + ". A node may work that long without an answer from the lock service.")
                + "\nThe grace is " + atMost(stop.grace) + ". The command has that long to stop before it is killed."
                + section("What is guaranteed", promises())
                + section(
                        "What happens to a command when its node stops or fails (all times are upper limits)",
                        failures())
                + section("How the kinds of work differ", new WorkTimes(texts, stop.scripts, outlast).lines())
                + (texts.harmlessOutage().isPresent()
                        ? section("Reservations of jobs and components", jobs(outlast))
                        : "")
                + section("What it costs", costs())
                + section("Conditions", conditions())
                + (found == null ? "" : section("Connection test", findings(found)));
    }

    public String json(Optional<Duration> outlast) {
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
        json.put("kinds", new WorkTimes(texts, stop.scripts, outlast).json());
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
