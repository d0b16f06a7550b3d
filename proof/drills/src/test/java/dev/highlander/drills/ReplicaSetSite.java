package dev.highlander.drills;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.site.Site;
import dev.highlander.embedded.MongoReplicaSet;
import dev.highlander.embedded.MongoServer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Three MongoDB servers. A node reaches all of them by one wire. */
final class ReplicaSetSite implements Site {
    static final List<Fault> FAULTS = List.of(
            Fault.PROMOTION,
            Fault.CRASH,
            Fault.FREEZE_PRIMARY,
            Fault.CUT_FROM_REPLICAS,
            Fault.CUT_FROM_ALL,
            Fault.SPLIT);

    private final MongoReplicaSet set = MongoReplicaSet.start(MongoReplicaSet.ELECTION_TIMEOUT);
    private final Map<Fault, Integer> strikes = new EnumMap<>(Fault.class);
    private MongoServer deposed;

    @Override
    public List<Integer> ports() {
        return List.of(set.socksPort());
    }

    @Override
    public String url(List<Integer> ports) {
        return set.url(ports.get(0));
    }

    @Override
    public void strike(Fault fault, String holder, List<SilentProxy> wires) {
        set.startEnded().forEach(why -> System.out.println("A mongod has ended by itself, with " + why));
        deposed = set.awaitWhole();
        switch (fault) {
            case PROMOTION -> set.stepDown(deposed);
            case CRASH -> deposed.crash();
            case FREEZE_PRIMARY -> deposed.freeze();
            case CUT_FROM_REPLICAS -> set.cutOffFromMembers(deposed);
            case CUT_FROM_ALL -> set.cutOffFromAll(deposed);
            case SPLIT ->
                set.split(deposed, port -> wires.get(0).portsAtServer().contains(port));
            default -> throw new IllegalArgumentException("MongoDB has no drill for this: " + fault);
        }
        // Three of four elections come at once, so that the old primary still takes writes beside its successor.
        if (fault != Fault.PROMOTION && strikes.merge(fault, 1, Integer::sum) % 4 != 0) {
            set.electSuccessor(deposed);
        } else {
            set.awaitSuccessor(deposed);
        }
    }

    @Override
    public void repair(Fault fault) {
        switch (fault) {
            case CRASH -> deposed.startAgain();
            case FREEZE_PRIMARY -> deposed.resume();
            default -> set.heal();
        }
    }

    @Override
    public void close() {
        set.close();
    }
}
