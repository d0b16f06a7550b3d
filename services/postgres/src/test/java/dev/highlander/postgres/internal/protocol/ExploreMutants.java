package dev.highlander.postgres.internal.protocol;

import dev.highlander.postgres.internal.protocol.ExploreConfig.Fault;
import dev.highlander.postgres.internal.protocol.ExploreConfig.Promise;
import dev.highlander.postgres.internal.protocol.ExploreConfig.Way;
import dev.highlander.postgres.internal.protocol.SimOptions.Mistake;
import java.util.ArrayList;
import java.util.List;

/**
 * The rules of {@code proof/spec}, each with mistakes that drop it, and how much is to be explored to see two children run
 * because of it. Of rule 8 it is the protocol's part, with certificates
 * that come at any time; {@link CertificateExplorationTest} has what makes one. That who only settles says nothing takes three
 * nodes to see, so it is the simulation's.
 */
final class ExploreMutants {
    private ExploreMutants() {}

    /**
     * A mistake.
     *
     * @param rule the rule that it drops
     * @param mistake its name, in {@link SimMutants} if the simulation finds it, too
     * @param config what is explored
     */
    record Mutant(int rule, String mistake, ExploreConfig config) {
        @Override
        public String toString() {
            return "rule " + rule + ": " + mistake;
        }
    }

    static List<Mutant> all() {
        ExploreConfig small = ExploreConfig.of(2, 2, 1, 2);
        ExploreConfig clean = ExploreConfig.of(2, 2, 1, 2, Way.AFTER_A_CLEAN_RELEASE);
        ExploreConfig two = ExploreConfig.of(2, 2, 2, 2).kinds(Fault.SERVER_ENDS_A_SESSION);
        ExploreConfig twoClean = ExploreConfig.of(2, 2, 2, 2, Way.AFTER_A_CLEAN_RELEASE);
        List<Mutant> all = new ArrayList<>();
        add(
                all,
                1,
                "does not wait for its mark",
                ExploreConfig.of(2, 2, 1, 2, Way.AFTER_A_CLEAN_RELEASE, Way.SLOW_THREADS));
        add(all, 1, "keeps evidence over a reconnect", twoClean);
        add(all, 2, "starts before the reply to run", clean);
        add(all, 3, "releases when the stop begins", small);
        add(
                all,
                3,
                "says clean of a term that never ran",
                ExploreConfig.of(2, 2, 2, 2, Way.OTHERS_COME_LATER).kinds(Fault.SERVER_ENDS_A_SESSION, Fault.CLOSE));
        add(all, 4, "says run and clean of locks it does not hold", twoClean);
        SimOptions takesAFreeKey = SimOptions.real().mistake(Mistake.TAKES_A_FREE_KEY_FOR_ITS_OWN);
        add(all, 4, "takes a free key for one that it holds", twoClean, takesAFreeKey);
        add(all, 5, "starts without a settle", small);
        add(all, 5, "settles for one lease only", ExploreConfig.of(2, 2, 1, 2, Way.SLOW_THREADS));
        add(all, 5, "settles from the sending of the try", ExploreConfig.of(2, 4, 1, 2));
        add(all, 5, "carries a settle over to another hold", two);
        add(
                all,
                6,
                "trusts from the reply on",
                ExploreConfig.of(2, 2, 2, 2, Way.SLOW_THREADS)
                        .kinds(Fault.SERVER_ENDS_A_SESSION, Fault.REPLY_TO_A_CHECK_IS_LATE));
        add(all, 6, "starts without a look at the lease", small);
        add(all, 6, "does not look at what a check says", small);
        ExploreConfig ledger = ExploreConfig.of(2, 2, 1, 2, Way.LEDGER, Way.AFTER_A_CLEAN_RELEASE);
        ExploreConfig mixed = ExploreConfig.of(2, 2, 1, 2, Way.LEDGER, Way.STRANGERS);
        add(all, 7, "reads the ledger before it has the lock", ledger);
        add(all, 7, "goes by a row of another timeline", ledger);
        add(
                all,
                7,
                "is let in without the ledger",
                ExploreConfig.of(2, 2, 1, 2, Way.LEDGER, Way.STRANGERS, Way.AFTER_A_CLEAN_RELEASE));
        add(
                all,
                7,
                "writes clean to whatever term is last",
                ExploreConfig.of(2, 2, 2, 3, Way.LEDGER)
                        .kinds(Fault.LOCKS_DROPPED_IN_A_LIVING_SESSION, Fault.SERVER_ENDS_A_SESSION));
        add(all, 7, "takes no row for clean", mixed);
        add(all, 7, "says that a namespace is open at once", mixed);
        add(
                all,
                8,
                "closes its listener before its child is down",
                ExploreConfig.of(2, 2, 1, 2, Way.AFTER_A_CLEAN_RELEASE, Way.CERTIFICATES));
        ExploreConfig certificates = ExploreConfig.of(2, 2, 2, 3, Way.AFTER_A_CLEAN_RELEASE, Way.CERTIFICATES)
                .kinds(Fault.SERVER_ENDS_A_SESSION, Fault.PROCESS_DIES);
        add(all, 8, "takes the death of an earlier holder for that of the last", certificates);
        add(all, 8, "takes the death of whoever was at an address for that of who is there now", certificates);
        ExploreConfig beats = ExploreConfig.of(2, 2, 1, 2, Way.AFTER_A_CLEAN_RELEASE, Way.ANNOUNCED_CHECKS);
        add(all, 10, "counts from run, whatever beat came since", beats);
        ExploreConfig crowded = ExploreConfig.of(2, 2, 2, 2, Way.AFTER_A_CLEAN_RELEASE, Way.ANNOUNCED_CHECKS)
                .kinds(Fault.SERVER_ENDS_A_SESSION, Fault.NO_ROOM_TO_ANNOUNCE);
        add(all, 10, "stops announcing without quiet", crowded);
        add(all, 11, "extends an interrupted hold by any check", clean.kinds(Fault.SERVER_ENDS_A_SESSION));
        return all;
    }

    private static void add(List<Mutant> all, int rule, String mistake, ExploreConfig config) {
        SimOptions options = rule == 8
                ? SimOptions.real().protocol(CertificateMutants.all().get(mistake))
                : SimMutants.all().get(mistake).options();
        add(all, rule, mistake, config, options);
    }

    private static void add(List<Mutant> all, int rule, String mistake, ExploreConfig config, SimOptions options) {
        all.add(new Mutant(rule, mistake, config.options(options).only(Promise.ONE_CHILD)));
    }
}
