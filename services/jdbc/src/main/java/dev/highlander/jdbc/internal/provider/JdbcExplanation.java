package dev.highlander.jdbc.internal.provider;

import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.spi.Explanation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The guarantee of tables, in words. */
final class JdbcExplanation extends Explanation {
    private final boolean isPortable;

    JdbcExplanation(Guarantee guarantee, Stop stop, boolean takesKeysBack, boolean isPortable) {
        super(guarantee, stop, takesKeysBack);
        this.isPortable = isPortable;
    }

    @Override
    protected String server() {
        return "the database";
    }

    /** The bounds stay as they are, because a node that does not listen or does not hear the other one waits as before. */
    @Override
    public List<Case> cases() {
        List<Case> cases = new ArrayList<>(super.cases());
        if (stop().listens()) {
            String nudged = "at once if the next node has --listen too, and otherwise ";
            cases.replaceAll(
                    each -> each.mishap() == Mishap.CLEAN_STOP ? cleanStop(each.what(), nudged + each.next()) : each);
        }
        return cases;
    }

    @Override
    public List<String> costs() {
        return List.of("Each 'highlander run' opens 1 connection, and sends a few statements a second."
                + (isPortable ? " After each new connection, a node waits 1.25 leases before it takes a key." : ""));
    }

    @Override
    public List<String> assumptions() {
        return List.of(
                "After a database failover, the old primary must not accept commits."
                        + (isPortable ? " Each restart or failover must break all connections." : ""),
                "The clocks of all nodes must run at the same speed, within 10 %.",
                "Their times must differ by less than a lease, or a new copy may get a lower token than the old one.",
                "If a virtual machine is paused, its clock must show the pause.",
                COMMAND_DIES);
    }

    @Override
    public Optional<String> tooSlowFor(Duration limit) {
        return super.tooSlowFor(limit)
                .or(() -> guarantee()
                        .bounds()
                        .takeoverAfter(Mishap.RESTART)
                        .filter(worst -> worst.compareTo(limit) > 0)
                        .map(worst -> "After a restart of the database, a takeover can take " + atMost(worst)
                                + ", but you allow " + atMost(limit)
                                + ". The tables allow other nodes a longer lease. Allow more time, or"
                                + " lower longest_lease_ms in highlander_server while all nodes are stopped."));
    }
}
