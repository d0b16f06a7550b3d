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
            "After a database failover, the old primary must no longer answer any node.",
            "The clocks of all nodes must run at the same speed, within 10 %. They may show the wrong time, or jump.",
            "If a virtual machine is paused, its clock must show the pause.",
            COMMAND_DIES,
            "Each node needs a direct connection, or a pooler in session mode. Highlander refuses other poolers.",
            "Postgres must run with fsync on, or a new copy may get a lower token than the old one after a crash.");

    private static final String ANNOUNCED =
            "Each heartbeat sends a NOTIFY, so that a standby can take over sooner. The times marked 'usually' above apply only with at most "
                    + PostgresProtocol.MAX_ANNOUNCING_NODES + " nodes with at most "
                    + PostgresProtocol.MAX_ANNOUNCED_KEYS
                    + " keys each. For their other conditions, see \"Announced heartbeats\" in docs/reference/postgres.md.";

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
                ? asked ? "" : " (the ledger may allow other nodes a longer one, which --connect would show)"
                : " (the ledger allows other nodes up to "
                        + atMost(bounds.longest().length()) + ")";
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
                + " of the last heartbeat" + (kills ? "" : ", and killed " + grace + " later");
        String atOnce = kills ? "killed at once" : "told to stop at once, and killed after " + grace;
        String settled = atMost(bounds.takeoverAfterCrash());
        String silence = atMost(bounds.takeoverAfterSilence()) + " after the last heartbeat"
                + (quiet ? "" : ", but usually within " + atMost(bounds.takeoverAfterAnnouncedSilence()));
        return List.of(
                cleanStop(
                        "The node is shut down",
                        "as soon as the old copy has ended"
                                + (ledger
                                        ? ""
                                        : ", or " + settled
                                                + " after the next node connects, if it was not connected during the shutdown")),
                crash((stop().listens() ? "at once if the next node has --listen too, and otherwise " : "") + settled),
                new Case(
                        "hang",
                        "The node's process is frozen",
                        "killed by the guard within " + atMost(lease.length().minusNanos(lease.margin()))
                                + " of the last heartbeat",
                        silence,
                        Mishap.HANG),
                new Case(
                        "reset",
                        "The node's machine dies or is suspended",
                        "dies with the machine, or is killed when the machine wakes up",
                        silence,
                        Mishap.HANG),
                new Case("partition", "The node is cut off from the database", onLoss, silence, Mishap.PARTITION),
                new Case(
                        "restart",
                        "The database restarts, or closes the node's connection",
                        harmlessOutage().isPresent() ? inOutage(onLoss) : atOnce,
                        takeover(Mishap.RESTART) + " after the database is reachable again",
                        Mishap.RESTART),
                new Case(
                        "promotion",
                        "The database fails over to a replica",
                        inOutage(onLoss),
                        takeover(Mishap.PROMOTION) + " after the new primary accepts connections",
                        Mishap.PROMOTION),
                new Case(
                        "outage",
                        "The database is unreachable for all nodes, but does not restart",
                        inOutage(onLoss),
                        takeover(Mishap.OUTAGE)
                                + " after the network is back, because the old node's session may have to time out first",
                        Mishap.OUTAGE));
    }

    @Override
    public List<String> costs() {
        String unannounced = synchronous
                ? "Each heartbeat waits for a flush on the primary and its synchronous standbys. Nothing runs while they are unavailable."
                : "Heartbeats send no NOTIFY, because of --quiet-heartbeats.";
        return List.of(
                "Each 'highlander run' opens " + bounds.connections() + " connection.",
                String.format(
                        Locale.ROOT,
                        "The active node sends %.1f statements a second, and each standby %.1f statements a second.",
                        bounds.statementsPerSecondRunning(),
                        bounds.statementsPerSecondStandingBy()),
                quiet ? unannounced : ANNOUNCED);
    }

    @Override
    public List<String> assumptions() {
        List<String> all = new ArrayList<>(ASSUMED);
        all.add(
                ledger
                        ? "All nodes of the namespace need --ledger. A node without it is refused."
                        : "All nodes of the namespace need the same lease. A node with another one is refused.");
        return all;
    }

    @Override
    public Optional<String> tooSlowFor(Duration limit) {
        Duration worst = bounds.takeoverAfterSilence();
        if (worst.compareTo(limit) <= 0) {
            return Optional.empty();
        }
        Duration longest = PostgresBounds.longestLeaseFor(limit);
        String lease = longest.toSeconds() < 2 ? longest.toMillis() + "ms" : longest.toSeconds() + "s";
        return Optional.of("A takeover can take " + atMost(worst) + ", but you allow " + atMost(limit) + ". "
                + (longest.compareTo(Lease.MIN) < 0
                        ? "Allow more time, because even the shortest lease, " + atMost(Lease.MIN) + ", needs "
                                + atMost(new PostgresBounds(new Lease(Lease.MIN)).takeoverAfterSilence()) + "."
                        : "Set --lease " + lease + " on all nodes.")
                + (othersHaveLonger()
                        ? " For this time, the ledger's longest lease counts, which is "
                                + atMost(bounds.longest().length()) + "."
                        : ""));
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
