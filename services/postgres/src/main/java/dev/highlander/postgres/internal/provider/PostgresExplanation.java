package dev.highlander.postgres.internal.provider;

import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.PostgresBounds;
import dev.highlander.postgres.internal.protocol.PostgresProtocol;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.ServiceUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The guarantee of Postgres, in words. */
final class PostgresExplanation extends Explanation {
    private static final List<String> ASSUMED = List.of(
            "One lock authority: an old primary confirms nothing after a new one grants.",
            "Clock rates within 10 % of each other; clocks may be wrong, and may jump.",
            "No pause that the machine's own clocks do not see.",
            COMMAND_DIES,
            "A session of its own: a direct connection, or a pooler in session mode; any other is refused.",
            "Durable commits (fsync on), for tokens that never go back.");

    private static final String ANNOUNCED =
            "A notification that announces each check of the node that runs it, while the"
                    + " namespace has at most " + PostgresProtocol.MOST_ANNOUNCING_NODES
                    + " nodes, the node has at most "
                    + PostgresProtocol.MOST_ANNOUNCED_KEYS
                    + " keys, and the database has room. Only a standby that stayed connected"
                    + " can use it. Nodes before 0.3.0 neither send nor use it.";

    private final PostgresBounds bounds;
    private final boolean ledger;
    private final boolean synchronous;
    private final boolean quiet;
    /** Whether the ledger was asked for the longest lease of all nodes. */
    private final boolean asked;

    PostgresExplanation(PostgresBounds bounds, Guarantee guarantee, Stop stop, ServiceUrl settings, boolean asked) {
        super(guarantee, stop, !settings.isOn("stop-on-outage"));
        this.bounds = bounds;
        this.ledger = settings.isOn("ledger");
        this.synchronous = settings.isOn("synchronous-heartbeats");
        this.quiet = settings.isOn("quiet-heartbeats") || synchronous;
        this.asked = asked;
    }

    @Override
    public String afterLease() {
        if (!ledger) {
            return "";
        }
        return !othersHaveLonger()
                ? asked ? "" : " (the ledger may allow other nodes a longer one; --connect asks it)"
                : " (other nodes: up to " + atMost(bounds.longest().length()) + ", says the ledger)";
    }

    private boolean othersHaveLonger() {
        return !bounds.longest().equals(bounds.lease());
    }

    @Override
    protected String server() {
        return "the database";
    }

    @Override
    public List<Case> cases() {
        Lease lease = bounds.lease();
        boolean kills = stop().killedOnLoss();
        String grace = atMost(stop().graceOnLoss(lease));
        String onLoss = (kills ? "killed" : "told to stop") + " within " + atMost(bounds.stopBegins())
                + " of the last check, " + (kills ? "" : "killed after " + grace + ", ") + "dead within "
                + atMost(bounds.childIsDead());
        String atOnce = kills ? "killed at once" : "told to stop at once, killed after " + grace;
        String settled = atMost(bounds.takeoverAfterCrash());
        String silence = quiet
                ? atMost(bounds.takeoverAfterSilence()) + " after the last check"
                : atMost(bounds.takeoverAfterAnnouncedSilence()) + " after the last check, if that was announced; else "
                        + atMost(bounds.takeoverAfterSilence());
        return List.of(
                cleanStop(
                        "It is stopped",
                        "at once when it has ended (a few round trips); "
                                + (ledger
                                        ? "the ledger tells it to a node that was not connected then"
                                        : "a node that was not connected then: " + settled)),
                crash(
                        !stop().listens()
                                ? settled
                                : "at once when that is dead (a few round trips), if it listens too; else " + settled),
                new Case(
                        "hang",
                        "Its process is frozen",
                        "killed by the guard within " + atMost(lease.length().minusNanos(lease.margin()))
                                + " of the last check",
                        silence,
                        Mishap.HANG),
                new Case(
                        "reset",
                        "Its machine is reset, or suspended",
                        "gone; or stopped when the machine resumes",
                        silence,
                        Mishap.HANG),
                new Case("partition", "It is cut off from the database", onLoss, silence, Mishap.PARTITION),
                new Case(
                        "restart",
                        "Its session is ended, or the database restarts",
                        harmlessOutage().isPresent() ? inOutage(onLoss) : atOnce,
                        takeover(Mishap.RESTART) + " after the database can be reached again",
                        Mishap.RESTART),
                new Case(
                        "promotion",
                        "A standby of the database is promoted",
                        inOutage(onLoss),
                        takeover(Mishap.PROMOTION) + " after it accepts connections as the primary",
                        Mishap.PROMOTION),
                new Case(
                        "outage",
                        "The database is out of reach for everybody",
                        inOutage(onLoss),
                        takeover(Mishap.OUTAGE) + " after it is back",
                        Mishap.OUTAGE));
    }

    @Override
    public List<String> costs() {
        String unannounced = synchronous
                ? "A flush of the log on the primary and its synchronous standbys with each check. Nothing runs while they are unavailable."
                : "No notification with a check, because heartbeats are quiet.";
        return List.of(
                bounds.connections() + " connection for each 'highlander run'.",
                String.format(
                        Locale.ROOT,
                        "%.1f statements a second of the node that runs it, %.1f of one that stands by, when idle.",
                        bounds.statementsPerSecondRunning(),
                        bounds.statementsPerSecondStandingBy()),
                quiet ? unannounced : ANNOUNCED);
    }

    @Override
    public List<String> assumptions() {
        List<String> all = new ArrayList<>(ASSUMED);
        all.add(
                ledger
                        ? "The ledger on all nodes of the namespace; a node without it is refused."
                        : "The same lease on all nodes of the namespace; a node with another one is refused.");
        return all;
    }

    @Override
    public Optional<String> tooSlowFor(Duration limit) {
        Duration worst = bounds.takeoverAfterSilence();
        if (worst.compareTo(limit) <= 0) {
            return Optional.empty();
        }
        Duration longest = PostgresBounds.longestLeaseFor(limit);
        return Optional.of("2.55 × lease " + atMost(bounds.longest().length())
                + (othersHaveLonger() ? ", which the ledger allows other nodes," : "") + " + poll "
                + atMost(bounds.longestPoll()) + " ≤ " + atMost(limit)
                + " does not hold, since the left side is " + atMost(worst) + ". Give "
                + (longest.compareTo(Lease.MIN) < 0
                        ? "more time: the shortest lease, " + atMost(Lease.MIN) + ", takes over within "
                                + atMost(new PostgresBounds(new Lease(Lease.MIN)).takeoverAfterSilence())
                        : "a --lease of at most " + longest.toMillis() + "ms")
                + ", the same on all nodes.");
    }

    @Override
    public Map<String, @Nullable Object> facts() {
        return Map.of(
                "longestLeaseMillis",
                bounds.longest().length().toMillis(),
                "ledger",
                ledger,
                "settleMillis",
                bounds.settle().toMillis(),
                "quietHeartbeats",
                quiet,
                "announcedSilenceMillis",
                (quiet ? bounds.takeoverAfterSilence() : bounds.takeoverAfterAnnouncedSilence()).toMillis(),
                "cost",
                Map.of(
                        "connections",
                        bounds.connections(),
                        "statementsPerSecondRunning",
                        bounds.statementsPerSecondRunning(),
                        "statementsPerSecondStandingBy",
                        bounds.statementsPerSecondStandingBy()));
    }
}
