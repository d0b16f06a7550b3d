package dev.highlander.postgres.internal.protocol;

import dev.highlander.explore.Image;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * The state of a node as bytes, read from the private fields of everything that belongs to it: two nodes with the same
 * bytes behave alike from then on.
 *
 * <p>Every field is written, those that someone adds too, but for what {@link #RULES} leaves out: what is not read any more
 * before it is written again, and what differs without making a difference. Instants are written relative to now; those long
 * past are all the same. Numbers of holds and claims are written in the order in which they are met, since they are only
 * compared for being equal.
 */
final class ExploreImage extends Image {
    /** How a field is written. */
    @FunctionalInterface
    private interface Rule {
        void write(ExploreImage image, Object owner, Object value);
    }

    private static final Rule SKIP = (image, owner, value) -> {};
    private static final Rule PLAIN = (image, owner, value) -> image.any(value);
    /** A number that is more than a name. */
    private static final Rule NUMBER = (image, owner, value) -> image.write((Long) value);
    /** An instant that is only asked whether it has come: how many steps it is away. */
    private static final Rule DUE = (image, owner, value) -> image.due((Long) value);

    /** The end of a lease. All ends that are long past are the same, as the times of requests are. */
    private static final Rule END_OF_LEASE =
            (image, owner, value) -> image.write(Math.max(image.longAgo + image.lease, (Long) value - image.now));

    /** The number of a hold; all other small numbers are those of claims. */
    private static final Rule HOLD = (image, owner, value) ->
            image.write(image.holds.computeIfAbsent((Long) value, number -> image.holds.size()));
    /** A map whose values have their keys in them. */
    private static final Rule VALUES = (image, owner, value) -> image.any(((Map<?, ?>) value).values());

    private static final Map<String, Rule> RULES = new HashMap<>();

    private static void rule(Rule rule, String... fields) {
        for (String field : fields) {
            RULES.put(field, rule);
        }
    }

    private static Rule when(Predicate<Object> isRead, Rule rule) {
        return (image, owner, value) -> {
            if (isRead.test(owner)) {
                rule.write(image, owner, value);
            }
        };
    }

    static {
        // Of the present step only, the same in all nodes, or to be found elsewhere as well.
        rule(SKIP, "ExploreNode.hungUp", "ExploreNode.halted", "ExploreNode.sends", "ExploreNode.startedToken");
        rule(SKIP, "ExploreNode.broken", "ExploreNode.seen", "ExploreNode.said");
        rule(SKIP, "ExploreNode.config", "ExploreNode.lease", "ExploreNode.time", "ExploreHold.node");
        rule(SKIP, "ExploreNode.claimant", "ExploreNode.latest");
        rule(SKIP, "ExploreSingleton.nanos", "ExploreSingleton.outside", "ExploreSingleton.claim");
        rule(SKIP, "PostgresProtocol.lease", "Tenures.leaseLock", "TrySchedule.lease", "TrySchedule.random");
        rule(SKIP, "ProtocolRunner.lease", "ProtocolRunner.time", "ProtocolRunner.confirmed");
        rule(SKIP, "ProtocolRunner.texts", "ProtocolRunner.say", "ProtocolRunner.settlesAfterFailure");
        rule(
                SKIP,
                "Trust.time",
                "Trust.leaseNanos",
                "Granted.since",
                "Granted.claim",
                "ExploreNode.claims",
                "Post.work");
        rule(SKIP, "Claimants.work", "Claimants.telling", "Claimants.withdrawn", "Claimants.released");
        rule(SKIP, "SingletonMachine.policy", "SingletonMachine.out", "PostgresProtocol.actions");
        rule(SKIP, "PostgresProtocol.announcement", "TellsTooEarly.by", "ExploreNode.backend");
        rule(DUE, "TrySchedule.lookAt");
        rule(NUMBER, "TrySchedule.nextLook");
        rule(SKIP, "Tenures.byPhase", "Tenures.givenUp", "Tenures.digest");
        rule(SKIP, "LastHeard.latest", "LastHeard.runners");
        rule(SKIP, "TakeBack.lease", "TakeBack.tenures", "TakeBack.former", "Back.former", "ProtocolRunner.takenBack");
        rule(when(ExploreImage::takesBack, DUE), "TakeBack.roundAt");
        rule(when(ExploreImage::takesBack, PLAIN), "TakeBack.tried", "TakeBack.untried");
        rule(SKIP, "PostgresProtocol.claimsThatStopOnOutage", "Granted.isInterrupted");
        rule(when(held -> phaseOf(held).equals("STARTABLE"), PLAIN), "Tenure.takesBack");
        // Only jobs read it.
        rule(SKIP, "Tenure.previousToken", "ServiceHold.previousToken", "LedgerRow.token");
        rule(SKIP, "Tenure.isUsed", "PostgresProtocol.unused");
        // Only reservations use it.
        rule(SKIP, "Tenure.endedToken", "Granted.endedToken", "Tenures.shared");
        // What the ledger tells people.
        rule(SKIP, "ProtocolRunner.keysByLock", "ProtocolRunner.endings");
        rule(when(ExploreImage::isTimed, PLAIN), "ExploreNode.sent");
        // Counters: the next number is one that nobody has.
        rule(SKIP, "PostgresProtocol.lastHold", "ExploreNode.lastClaim", "Claimants.lastClaim");
        rule(NUMBER, "PostgresProtocol.awaitedBarrierNumber");
        // Whether a token is made in time to be used changes nothing but the time that it takes.
        rule(SKIP, "PostgresProtocol.latestToken", "IssueTokens.after");
        rule(when(owner -> (Long) get(owner, "awaitedBarrierNumber") > 0, DUE), "PostgresProtocol.barrierDeadline");
        rule(DUE, "PostgresProtocol.beatAt", "TrySchedule.pollAt");
        rule(when(ExploreImage::isNew, PLAIN), "Tenure.settlesFrom", "Tenure.sent");
        rule(when(held -> phaseOf(held).equals("SETTLING"), DUE), "Tenure.startNotBefore");
        rule(DUE, "PostgresProtocol.openAt", "PostgresProtocol.beginsAt");
        rule(HOLD, "Tenure.id", "Granted.number");
        rule(VALUES, "Tenures.tenures", "ProtocolRunner.grantsByHold", "Claimants.holds");
        rule(when(post -> get(post, "hold") == null, PLAIN), "Post.number");
        rule(NUMBER, "Tenure.token", "LockAndToken.token", "ServiceHold.token");
        rule(when(said -> !(Boolean) get(said, "clean"), NUMBER), "Said.token");
        rule(when(said -> !(Boolean) get(said, "clean"), PLAIN), "Said.backend");
        // The end of a hold's lease is all that becomes of its grant and the session's checks, once it is made.
        rule((image, owner, value) -> END_OF_LEASE.write(image, owner, ((Hold) owner).deadBy()), "Granted.trust");
        rule(SKIP, "Granted.startNotBefore");
        rule(when(ExploreImage::hasNewHolds, PLAIN), "ProtocolRunner.trust");
        rule(
                SKIP,
                "SingletonMachine.startedAt",
                "SingletonMachine.stopReason",
                "SingletonMachine.silence",
                "SingletonMachine.stoppedFor");
        rule(SKIP, "Exit.cause", "Exit.status");
        rule(DUE, "SingletonMachine.claimAt", "SingletonMachine.standAsideUntil");
        rule(when(ExploreImage::isStopping, PLAIN), "SingletonMachine.killAt");
        rule(when(machine -> (Boolean) get(machine, "lost"), END_OF_LEASE), "SingletonMachine.lostDeadBy");
    }

    private static String phaseOf(Object held) {
        return get(held, "phase").toString();
    }

    private static boolean takesBack(Object takeBack) {
        return !((Tenures) get(takeBack, "tenures")).view(Phase.INTERRUPTED).isEmpty();
    }

    private static boolean isNew(Object held) {
        return Set.of("GRANTED", "HEARD", "READING").contains(phaseOf(held));
    }

    /** Whether it matters when what a node has asked was sent. */
    private static boolean isTimed(Object node) {
        Object asked = get(node, "asked");
        return asked instanceof Request.Try || asked instanceof Request.Beat;
    }

    private static boolean hasNewHolds(Object conversation) {
        Map<?, ?> holds = (Map<?, ?>) get(get(get(conversation, "protocol"), "tenures"), "tenures");
        return holds.values().stream().anyMatch(ExploreImage::isNew);
    }

    private static boolean isStopping(Object machine) {
        String state = get(machine, "state").toString();
        return state.equals("STOPPING") || state.equals("STUCK");
    }

    private static Object get(Object owner, String name) {
        for (Class<?> c = owner.getClass(); c != Object.class; c = c.getSuperclass()) {
            for (Field field : c.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    field.setAccessible(true);
                    return get(owner, field);
                }
            }
        }
        throw new IllegalArgumentException(
                owner.getClass() + " has no field " + name + " any more. Update the rules of ExploreImage.");
    }

    private static Object get(Object owner, Field field) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private final long now;
    private final long step;
    private final long longAgo;
    private final long lease;
    private final Map<Long, Integer> claims = new HashMap<>();
    private final Map<Long, Integer> holds = new HashMap<>();

    private ExploreImage(long now, ExploreConfig config) {
        Lease lease = config.lease();
        this.now = now;
        this.lease = lease.nanos();
        this.step = config.step();
        this.longAgo = -(lease.settle() + step - 1) / step * step;
    }

    static byte[] of(ExploreNode node, ExploreConfig config) {
        ExploreImage image = new ExploreImage(node.now(), config);
        image.any(node);
        return image.bytes();
    }

    @Override
    protected void field(String name, Object owner, Object value) {
        RULES.getOrDefault(name, PLAIN).write(this, owner, value);
    }

    private void due(long at) {
        write(at <= now ? 0 : at == Long.MAX_VALUE ? -1 : (at - now + step - 1) / step);
    }

    @Override
    protected void any(Object value) {
        if (value instanceof Long number) {
            number(number);
        } else if (value instanceof OptionalLong optional) {
            write(optional.orElse(-1));
        } else if (value instanceof AtomicBoolean truth) {
            write(truth.get() ? 1 : 0);
        } else if (value instanceof ProcessInstanceId process) {
            write((byte) HexFormat.fromHexDigits(process.hex(), 30, 32));
        } else if (value instanceof ListenAddress at) {
            write(at.address().getAddress()[3]);
        } else if (value instanceof LockId || value instanceof Key || value instanceof Lease) {
            write(0); // there is one
        } else {
            super.any(value);
        }
    }

    private void number(long value) {
        if (value == Long.MAX_VALUE || value == Long.MIN_VALUE) {
            write(value == Long.MAX_VALUE ? -3 : -4);
        } else if (ExploreTime.isInstant(value)) {
            write(Math.max(longAgo, value - now) * 2 + 1);
        } else {
            write(claims.computeIfAbsent(value, number -> claims.size()) * 2L);
        }
    }
}
