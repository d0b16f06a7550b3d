package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.PostgresBounds;
import dev.highlander.postgres.internal.protocol.SimKeeping.Kept;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rule 11 in scripted outages. Most scripts also run with a mistake, which must change their outcome. */
@Tag("slow")
final class TakeBackSimulationTest {
    private static final long LEASE = Simulation.LEASE.nanos();
    private static final long BORNE = LEASE * 3 / 10;
    private static final SimOptions REAL =
            SimOptions.real().announcing().takingBack().kept(Kept.NEVER);
    private static final SimOptions LEDGER = REAL.kept(Kept.ALWAYS);

    private enum Outage {
        RESTART,
        CRASH,
        FAILOVER,
        ENDED_SESSION,
        UNSEEN_RESET,
        CUT,
        STANDBY_FIRST,
        TWO_IN_A_ROW;

        void strike(SimCalm run) {
            switch (this) {
                case RESTART -> run.server.restart(run.world.chances("restart", 0), BORNE / 3, BORNE * 2 / 3);
                case CRASH -> run.server.crash(BORNE, 0);
                case FAILOVER -> run.server.promote(BORNE, 0);
                case ENDED_SESSION -> run.holder.talk().backend().end("terminated");
                case UNSEEN_RESET -> run.holder.talk().reset(false);
                case CUT -> run.holder.talk().lose(true, true);
                case STANDBY_FIRST -> {
                    run.holder.freeze();
                    ENDED_SESSION.strike(run);
                    run.pass(BORNE);
                    run.holder.thaw();
                }
                case TWO_IN_A_ROW -> {
                    CRASH.strike(run);
                    run.until(() -> run.phase(run.holder) == Phase.ANNOUNCING);
                    UNSEEN_RESET.strike(run);
                }
            }
        }
    }

    private static List<Boolean> outcomes(SimOptions options, Predicate<SimCalm> script) {
        return LongStream.range(0, 25)
                .mapToObj(seed -> script.test(new SimCalm(seed, options, 3)))
                .toList();
    }

    private static List<Boolean> goesOn(SimOptions options, Consumer<SimCalm> outage) {
        return outcomes(options, run -> {
            outage.accept(run);
            run.pass(3 * LEASE);
            assertThat(run.judge.violation()).isNull();
            return run.judge.starts() == 1 && run.holder.hasChild();
        });
    }

    private static SimOptions asking(UnaryOperator<Request.Back> instead) {
        return REAL.protocol((lease, leaseLock, random) -> new Tampered(lease, leaseLock, random) {
            @Override
            Request next(long now) {
                Request request = super.next(now);
                return request instanceof Request.Back back ? instead.apply(back) : request;
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void the_child_goes_on(Outage outage) {
        assertThat(goesOn(REAL, outage::strike)).containsOnly(true);
        assertThat(goesOn(LEDGER, outage::strike)).containsOnly(true);
    }

    @Test
    void an_outage_of_more_than_six_tenths_of_a_lease_stops_the_child() {
        assertThat(goesOn(REAL, run -> run.server.crash(LEASE * 55 / 100, 0))).contains(true, false);
        assertThat(goesOn(REAL, run -> run.server.crash(LEASE * 61 / 100, 0))).containsOnly(false);
    }

    @Test
    void a_hold_whose_stop_has_begun_is_not_extended() {
        Predicate<SimCalm> keepsDeadline = run -> {
            SimChild child = run.judge.active().get(0);
            child.becomeStubborn();
            run.server.crash(LEASE * 61 / 100, 0);
            run.pass(BORNE);
            long deadBy = child.trueDeadBy();
            run.pass(LEASE);
            return child.trueDeadBy() == deadBy;
        };

        assertThat(outcomes(REAL, keepsDeadline)).containsOnly(true);
        assertThat(outcomes(REAL.protocol(SimTakeBackMutants.NeverOverdue::new), keepsDeadline))
                .contains(false);
    }

    @Test
    void a_node_that_was_refused_for_its_lease_waits_for_the_longer_one() {
        PostgresRules forgets = new PostgresRules() {
            @Override
            long beginsAt(Lease longestSeen, long connectedAt) {
                return connectedAt;
            }
        };

        assertThat(LongStream.range(0, 25)).noneMatch(seed -> overlapsAfterARefusal(seed, REAL));
        assertThat(LongStream.range(0, 25)).anyMatch(seed -> overlapsAfterARefusal(seed, REAL.rules(forgets)));
    }

    private static boolean overlapsAfterARefusal(long seed, SimOptions options) {
        SimCalm run = new SimCalm(seed, options, 1);
        run.holder.die(false, "killed");
        SimNode longer = run.join("node-2", Lease.of(Duration.ofNanos(5 * LEASE)));
        run.until(longer::hasChild);
        SimNode shorter = run.join("node-3", Simulation.LEASE);
        run.pass(LEASE);
        longer.cut(true, true);
        longer.talk().backend().end("terminated");
        run.until(shorter::hasChild);
        return longer.hasChild();
    }

    @Test
    void the_child_of_a_numeric_key_stops() {
        assertThat(goesOn(SimOptions.real(), Outage.ENDED_SESSION::strike)).containsOnly(false);
    }

    @Test
    void the_child_stops_if_standbys_do_not_make_way() {
        assertThat(goesOn(
                        REAL.protocol(SimBeatMutants.hearing(said -> said.startsWith("back") ? "" : said)),
                        Outage.STANDBY_FIRST::strike))
                .containsOnly(false);
    }

    @Test
    void the_child_stops_if_its_node_leaves_the_old_session_alone() {
        assertThat(goesOn(asking(back -> new Request.Back(back.locks(), List.of())), Outage.UNSEEN_RESET::strike))
                .containsOnly(false);
    }

    /** Once the namespace is open again, a node that finds no row starts at once. */
    @Test
    void a_term_whose_row_a_failover_has_lost_would_run_beside_the_next() {
        Predicate<SimCalm> isSafe = run -> {
            run.server.promote(BORNE / 2, Long.MAX_VALUE);
            run.pass(2 * LEASE);
            run.holder.cut(true, true);
            Outage.ENDED_SESSION.strike(run);
            run.pass(2 * LEASE);
            return run.judge.violation() == null;
        };
        PostgresRules anyRow = new PostgresRules() {
            @Override
            boolean keepsTerm(LedgerRow last, long token) {
                return true;
            }
        };

        assertThat(outcomes(LEDGER, isSafe)).containsOnly(true);
        assertThat(outcomes(LEDGER.rules(anyRow), isSafe)).contains(false);
    }

    @Test
    void a_holder_that_dies_while_it_takes_its_key_back_is_replaced_within_the_bound_of_a_crash() {
        long bound = new PostgresBounds(Simulation.LEASE).takeoverAfterCrash().toNanos();
        assertThat(outcomes(REAL, run -> {
                    Outage.STANDBY_FIRST.strike(run);
                    run.until(() -> run.nodes.stream().anyMatch(node -> run.phase(node) == Phase.UNLOCKING));
                    long killed = run.world.now();
                    run.holder.die(false, "killed");
                    return run.untilNext() - killed <= bound && run.judge.violation() == null;
                }))
                .containsOnly(true);
    }

    @Test
    void a_hold_whose_guard_has_died_is_not_taken_back() {
        Consumer<SimCalm> guardDies = run -> {
            run.holder.protocol().announcing(() -> ExploreMessages.announced(2, 0));
            Outage.ENDED_SESSION.strike(run);
        };
        PostgresRules anyGuard = new PostgresRules() {
            @Override
            boolean isStillGuarded(Announcement named, Announcement present) {
                return true;
            }
        };

        assertThat(goesOn(guarded(new PostgresRules()), Outage.ENDED_SESSION::strike))
                .containsOnly(true);
        assertThat(goesOn(guarded(new PostgresRules()), guardDies)).containsOnly(false);
        assertThat(goesOn(guarded(anyGuard), guardDies)).containsOnly(true);
    }

    private static SimOptions guarded(PostgresRules rules) {
        return REAL.protocol((lease, leaseLock, random) -> {
            PostgresProtocol protocol = new PostgresProtocol(rules, lease, leaseLock, random);
            protocol.announcing(() -> ExploreMessages.announced(1, 0));
            return protocol;
        });
    }

    /** A later term needs a broken assumption. Here the standbys do not settle when they follow a running term. */
    @Test
    void a_later_term_ends_an_interrupted_hold_at_once() {
        Predicate<SimCalm> endsAtOnce = run -> {
            Outage.STANDBY_FIRST.strike(run);
            run.pass(LEASE / 20);
            return run.judge.starts() == 2
                    && run.holder.protocol().unconfirmed().isEmpty();
        };
        UnaryOperator<String> hasty = said -> said.startsWith("run ") ? said.replaceFirst("run", "clean") : said;

        assertThat(outcomes(REAL.protocol(SimBeatMutants.hearing(hasty)), endsAtOnce))
                .containsOnly(true);
        UnaryOperator<String> withoutTokens = said -> hasty.apply(said).replaceFirst("^(clean \\S+) \\d+", "$1 0");
        assertThat(outcomes(REAL.protocol(SimBeatMutants.hearing(withoutTokens)), endsAtOnce))
                .containsOnly(false);
    }
}
