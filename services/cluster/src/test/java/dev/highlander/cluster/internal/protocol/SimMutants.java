package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.internal.protocol.ClusterMessage.Beat;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Grants;
import dev.highlander.cluster.internal.protocol.ClusterMessage.PossibleHolders;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import dev.highlander.spi.Moment;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Each mutant lacks one safety rule. The names begin with the number of the rule in {@code proof/spec}. */
final class SimMutants {
    /** The simulation rarely finds such a mutant. {@link ExplorationTest} or {@link TwoViewsInARowTest} does. */
    static final int ONLY_EXPLORED = -1;

    private static final int MAX_SEEDS = 3000;

    private static final Map<String, Mutant> ALL = new LinkedHashMap<>();

    /** {@code seed} is that of a simulation that finds the mutant. */
    record Mutant(SimOptions options, int seed) {}

    private SimMutants() {}

    static {
        SimOptions quorum = SimOptions.withQuorum();
        add("2: acknowledges beats of any view", quorum, 244, new MemberRules() {
            @Override
            Timing timing(ClusterMessage message, @Nullable ViewId installed) {
                return message instanceof Beat ? Timing.CURRENT : super.timing(message, installed);
            }

            @Override
            boolean acknowledges(ViewId beat, @Nullable ViewId installed) {
                return true;
            }
        });
        add("3: trusts its view instead of acknowledgements", quorum, 9, new MemberRules() {
            @Override
            boolean isComplete(int acknowledgements, int needed, int members) {
                return members >= needed;
            }
        });
        add("3: starts at the grant, before a round", quorum, 9, new MemberRules() {
            @Override
            boolean startsAtGrant() {
                return true;
            }
        });
        add("3: trusts from the acknowledgement on", quorum, 49, new MemberRules() {
            @Override
            Moment trustFrom(Moment sent, Moment acknowledged) {
                return acknowledged;
            }
        });
        add("4: counts members instead of reports", quorum, ONLY_EXPLORED, new RegistryRules() {
            @Override
            long quorateAt(Collection<Long> holdersKnownSince, int needed, int members, long installedAt) {
                return members >= needed ? installedAt : NEVER;
            }
        });
        add("5: extends a hold that is not confirmed", quorum, ONLY_EXPLORED, new MemberRules() {
            @Override
            boolean extendsHold(ViewId confirmedIn, @Nullable ViewId installed, long beat, long firstBeat) {
                return true;
            }

            @Override
            boolean beatsUnconfirmed() {
                return true;
            }
        });
        add("5: a confirmation permits a start", quorum, 5, new MemberRules() {
            @Override
            boolean outlivesView(Stage stage) {
                return true;
            }

            @Override
            Stage reported(Stage stage) {
                return stage == Stage.STARTING ? Stage.RUNNING : stage;
            }
        });
        add("6: grants as soon as enough have reported", quorum, 0, new RegistryRules() {
            @Override
            long settledAt(long quorateAt, long settle, long installedAt) {
                return quorateAt;
            }
        });
        add("6: settles from its own view on", quorum, ONLY_EXPLORED, new RegistryRules() {
            @Override
            long settledAt(long quorateAt, long settle, long installedAt) {
                return quorateAt == NEVER ? NEVER : Math.max(quorateAt, installedAt + settle);
            }
        });
        add("6: the shortcut by the view before alone", quorum, 50, new MemberRules() {
            @Override
            PossibleHolders possibleHolders(boolean sinceOpenView, List<Peer> members, List<Peer> lastView) {
                return new PossibleHolders(!lastView.isEmpty(), lastView);
            }
        });
        add("6: the shortcut where no view is known to have been open", quorum, 270, new RegistryRules() {
            @Override
            boolean isEveryHolderKnown(Collection<PossibleHolders> reported, Set<Peer> reporters) {
                return reported.stream().allMatch(each -> reporters.containsAll(each.members()));
            }
        });
        add("6: a goodbye that does not say with whom it was", quorum, ONLY_EXPLORED, new MemberRules() {
            @Override
            List<Peer> keptAfterGoodbye(PossibleHolders ofLeaver) {
                return List.of();
            }
        });
        add("6: continues the settle although a holder is gone", quorum, 0, new RegistryRules() {
            @Override
            boolean isHolderMissing(Set<Peer> previousHolders, Set<Peer> reporters) {
                return false;
            }
        });
        add("6: continues the settle of any earlier view", quorum, 19, new RegistryRules() {
            @Override
            boolean continuesSettle(ViewId previous, ViewId next) {
                return true;
            }
        });
        add("6: overlooks the terms in a late report", quorum, ONLY_EXPLORED, new RegistryRules() {
            @Override
            boolean isHolder(List<ReportedTerm> reportedLate) {
                return false;
            }
        });
        add("7: obeys grants of an older view", quorum, 12, new MemberRules() {
            @Override
            Timing timing(ClusterMessage message, @Nullable ViewId installed) {
                Timing timing = super.timing(message, installed);
                return message instanceof Grants && timing == Timing.VOID ? Timing.CURRENT : timing;
            }

            @Override
            boolean obeys(Peer from, Peer coordinator) {
                return true;
            }
        });
        add("8: lets one of two holders go on", quorum.afterTheFact(), 0, new RegistryRules() {
            @Override
            boolean letsOneOfTwoContinue(boolean hasQuorum) {
                return true;
            }
        });
        SimOptions calm = SimOptions.calm();
        add("a new registry does not know what runs", calm, 0, new RegistryRules() {
            @Override
            List<ReportedTerm> kept(List<ReportedTerm> reported) {
                return List.of();
            }
        });
        add("does not wait for others", calm, 0, new RegistryRules() {
            @Override
            long grantsFrom(long mayGrantAloneFrom, long installedAt) {
                return installedAt;
            }
        });
        add("grants before all have reported", calm, 0, new RegistryRules() {
            @Override
            boolean isComplete(int reporters, int members) {
                return true;
            }
        });
        add("takes back a grant that is under way", calm, 33, new RegistryRules() {
            @Override
            boolean isUnderWay(long grants, long received) {
                return false;
            }
        });
        add("a loser that goes on", SimOptions.withoutQuorum(), 9, new MemberRules() {
            @Override
            boolean stopsWhenRevoked() {
                return false;
            }

            @Override
            boolean extendsHold(ViewId confirmedIn, @Nullable ViewId installed, long beat, long firstBeat) {
                return true;
            }
        });
    }

    private static void add(String name, SimOptions options, int seed, MemberRules member) {
        ALL.put(name, new Mutant(options.with(new Rules(member, new RegistryRules())), seed));
    }

    private static void add(String name, SimOptions options, int seed, RegistryRules registry) {
        ALL.put(name, new Mutant(options.with(new Rules(new MemberRules(), registry)), seed));
    }

    static Map<String, Mutant> all() {
        return ALL;
    }

    static Rules rules(String name) {
        Mutant mutant = ALL.get(name);
        if (mutant == null) {
            throw new IllegalArgumentException("There is no mutant of the name " + name);
        }
        return mutant.options().rules();
    }

    /** Is safe, but grants no key while any node comes and goes. */
    static Rules restartsTheSettle() {
        return new Rules(new MemberRules(), new RegistryRules() {
            @Override
            boolean continuesSettle(ViewId previous, ViewId next) {
                return false;
            }
        });
    }

    /** Tries the known seed first. A change of the protocol may outdate it, and then this searches for another one and prints it. */
    static @Nullable String violation(SimOptions options, int known) {
        String violation = Simulation.run(known, options).violation();
        for (int seed = 0; violation == null && seed < MAX_SEEDS; seed++) {
            violation = Simulation.run(seed, options).violation();
            if (violation != null) {
                System.out.println("Replace the seed " + known + " by " + seed + ": " + violation);
            }
        }
        return violation;
    }
}
