package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.Fault.BATCHES;
import static dev.highlander.store.internal.protocol.Fault.CERTIFICATES;
import static dev.highlander.store.internal.protocol.Fault.CLOSE;
import static dev.highlander.store.internal.protocol.Fault.CUT;
import static dev.highlander.store.internal.protocol.Fault.DELETE_ALL;
import static dev.highlander.store.internal.protocol.Fault.DELETE_AROUND_A_CUT;
import static dev.highlander.store.internal.protocol.Fault.DELETE_BEFORE_CREATION;
import static dev.highlander.store.internal.protocol.Fault.DELETE_KEY;
import static dev.highlander.store.internal.protocol.Fault.DELETE_RUN;
import static dev.highlander.store.internal.protocol.Fault.DIFFERENT_LEASES;
import static dev.highlander.store.internal.protocol.Fault.EDIT_KEY;
import static dev.highlander.store.internal.protocol.Fault.FAILOVER;
import static dev.highlander.store.internal.protocol.Fault.FOREIGN_ELECTOR;
import static dev.highlander.store.internal.protocol.Fault.FORGET;
import static dev.highlander.store.internal.protocol.Fault.KILL;
import static dev.highlander.store.internal.protocol.Fault.KILL_GUARD;
import static dev.highlander.store.internal.protocol.Fault.LATE_WRITES;
import static dev.highlander.store.internal.protocol.Fault.NUMERIC_KEYS;
import static dev.highlander.store.internal.protocol.Fault.OLD_VIEWS;
import static dev.highlander.store.internal.protocol.Fault.OUTLAST;
import static dev.highlander.store.internal.protocol.Fault.POLLING;
import static dev.highlander.store.internal.protocol.Fault.REPLICA_RETURNS;
import static dev.highlander.store.internal.protocol.Fault.RESTORE;
import static dev.highlander.store.internal.protocol.Fault.ROVING_CUT;
import static dev.highlander.store.internal.protocol.Fault.VIEW_GOES_BACK;
import static dev.highlander.store.internal.protocol.Fault.WALL_JUMP;
import static dev.highlander.store.internal.protocol.Fault.WITHDRAW;

import dev.highlander.lock.Lease;
import dev.highlander.spi.Moment;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One mistake, with the seed and the faults of a world that shows it. Those without faults are left to the exploration.
 * The rules are those of {@code proof/spec/record.md}. Each mistake of {@code RecordModel.java} has a mutant of the
 * same name, such as {@code TORN_VIEW} for {@code tornView}.
 */
@SuppressWarnings("ImmutableEnumChecker") // the set is immutable
enum Mutant {
    // Mistakes of the store: see SimRecords, SimStore and SimPolling.
    // Store: the versions and births of a new record begin anew.
    VERSIONS_REPEAT(1, LATE_WRITES, DELETE_KEY),
    // Store: a view has keys that are older than its heartbeat.
    TORN_VIEW(11, DELETE_KEY),
    // Store: a poll reads the keys before the lives.
    KEYS_BEFORE_LIVES(23, POLLING, OLD_VIEWS, EDIT_KEY),
    // Store: a poll fetches a key only if a node has written it, and so misses an edit.
    POLL_MISSES_EDITS(1, POLLING, VIEW_GOES_BACK, EDIT_KEY),
    // Rule 2: a heartbeat creates its missing life again.
    BEAT_CREATES(0),
    // Rule 5: a take names no version.
    TAKE_UNCONDITIONAL(1, LATE_WRITES),
    // Rule 7: a life is marked as over whatever its version.
    FENCE_UNCONDITIONAL(12, ROVING_CUT),
    // Rule 15: the store does not compare the versions in a batch.
    BATCH_UNCONDITIONAL(36, BATCHES, DELETE_ALL, LATE_WRITES),

    // Mistakes of the protocol: see below.
    // Seal: an edited or copied key counts as sealed.
    NO_SEAL(1, EDIT_KEY),
    // Seal: the seal leaves out the time of the write.
    SEAL_WITHOUT_TIME(13, FOREIGN_ELECTOR),
    // Rule 2: a heartbeat revives a life that is over.
    BEAT_IGNORES_OVER(0),
    // Rule 3: a heartbeat extends a hold without a look at the key.
    HEARTBEAT_ALONE(6, DELETE_KEY),
    // Rule 3: the key of an outdated view counts with the heartbeat of a newer one.
    HEARTBEAT_OF_ANOTHER_VIEW(16, POLLING, VIEW_GOES_BACK, DELETE_KEY),
    // Rule 3: trust counts from the receipt.
    TRUST_FROM_RECEIPT(16, OLD_VIEWS, CUT),
    // Rule 4: a life goes on after its lease has ended.
    RUN_REVIVES(21, CUT, RESTORE),
    // Rule 4: a life is marked as over before its child is down.
    OVER_EARLY(1, WALL_JUMP),
    // Rule 5: the token ignores the clock.
    TOKEN_PLUS_ONE(12, DELETE_KEY),
    // Rule 6: a key is released before its child is down.
    RELEASE_EARLY(1, WITHDRAW),
    // Rule 6: an old view grants a released token again.
    TOKEN_RUNS_AGAIN(1, LATE_WRITES),
    // Rule 7: a record stands still after one lease.
    WAITS_ONE_LEASE(11, CUT),
    // Rule 8: a missing life frees its keys.
    ABSENCE_FREES(1, DELETE_RUN),
    // Rule 8: a new key is free.
    NEW_KEY_IS_FREE(1, DELETE_KEY),
    // Shared key: the holder does not renew a shared key.
    SHARED_NOT_RENEWED(1, FOREIGN_ELECTOR),

    // Mistakes with the leases of other nodes.
    // Rule 7: an unsealed key waits only for the node's own lease.
    OWN_LEASE_ONLY(33, DIFFERENT_LEASES, DELETE_KEY, CUT),
    // Rule 7: a numeric key waits only for the node's namespace.
    NUMERIC_KEY_IGNORES_NEIGHBOURS(76, DIFFERENT_LEASES, NUMERIC_KEYS, DELETE_KEY, CUT),
    // Rule 7: a lease no longer counts once its life has vanished.
    VANISHED_LEASE_IS_FORGOTTEN(10, DIFFERENT_LEASES, DELETE_ALL, CUT),

    // Mistakes in taking a key back.
    // Rule 13: the holder creates its missing key sealed.
    CREATES_SEALED(9, DELETE_KEY, DELETE_BEFORE_CREATION, LATE_WRITES),
    // Rule 12: a key is taken back after its trust has ended.
    SEALS_AFTER_DEADLINE(236, DELETE_AROUND_A_CUT),
    // Rule 14: a hold counts only for its first life.
    OVER_FORGETS_MOVE(1, DELETE_RUN, WALL_JUMP),
    // Rule 13: sending a take-back extends the hold.
    TAKE_BACK_EXTENDS(153, DELETE_KEY, LATE_WRITES),
    // Rule 13: a take-back has the announcement of another claim.
    TAKE_BACK_ANNOUNCES_ANEW(3, CERTIFICATES, KILL, DELETE_KEY),

    // Mistakes with certificates of death: see below, SimNode and SimRecords.
    // Rule 10: a tree is announced.
    ANNOUNCES_EVERY_CLAIM(1, CERTIFICATES, KILL),
    // Rule 10: a tree gets the take that was announced for a task.
    GRANT_IGNORES_ANNOUNCEMENT(13, CERTIFICATES, KILL, WITHDRAW),
    // Rule 10: a command gets a take that names an earlier guard.
    GRANT_IGNORES_NEW_GUARD(173, CERTIFICATES, KILL, KILL_GUARD, LATE_WRITES),
    // Rule 10: the seal leaves out the announcement.
    SEAL_WITHOUT_ANNOUNCEMENT(1, CERTIFICATES, KILL, EDIT_KEY),
    // Rule 11: the death of the guard alone frees a command.
    GUARD_ALONE_IS_ENOUGH(1, CERTIFICATES, KILL_GUARD),
    // Rule 11: the death of highlander run alone frees a command.
    NODE_ALONE_IS_ENOUGH(4, CERTIFICATES, KILL, KILL_GUARD),
    // Rule 11: a take on a certificate names no version.
    CERTIFIED_TAKE_UNCONDITIONAL(2, CERTIFICATES, KILL),
    // Rule 11: a certificate frees a later term of the key.
    CERTIFICATE_OUTLIVES_ITS_TERM(1, CERTIFICATES, KILL),
    // Rule 11: a certificate frees all keys of its life.
    CERTIFICATE_ENDS_RUN(10, CERTIFICATES, KILL),
    // Rule 11: a certificate frees an unsealed key.
    CERTIFICATE_FREES_UNSEALED_KEY(1, CERTIFICATES, KILL, EDIT_KEY),
    // Rule 11: a certificate shortens the wait for a new key.
    CERTIFICATE_FREES_NEW_KEY(96, CERTIFICATES, KILL, DELETE_KEY, OLD_VIEWS),

    // Mistakes with the proof that ends a reservation.
    // Proof of an end: a life that is over proves the end of its terms.
    EXPIRY_PROVES_END(1, OUTLAST, CUT),
    // Proof of an end: an edited key proves the end of its term.
    UNSEALED_KEY_PROVES_END(1, OUTLAST, EDIT_KEY),

    // Mistakes in forgetting a key: see SimWorld.
    // Rule 16: a key is deleted although its token is ahead of the asker's clock.
    FORGET_IGNORES_OWN_CLOCK(61, FORGET, WALL_JUMP, CLOSE),
    // Rule 16: a key is deleted although its token is ahead of a living node's clock.
    FORGET_IGNORES_OTHER_CLOCKS(74, FORGET, WALL_JUMP, CLOSE),
    // Rule 16: the deletion names no version.
    FORGET_UNCONDITIONAL(1400, FORGET, WALL_JUMP, CLOSE),

    // Mistakes with replicas: see SimRedis.
    // Redis 1: a server keeps its records after a restart or a promotion.
    NO_FORGETTING(5, FAILOVER),
    // Redis 1: a replica that attaches begins no generation.
    NO_FORGETTING_WHEN_A_REPLICA_ATTACHES(1, FAILOVER, REPLICA_RETURNS),
    // Redis 2: no WAIT follows a write.
    NO_WAIT_AFTER_A_WRITE(1, FAILOVER),
    // Redis 2: WAIT goes over a new connection.
    WAIT_ON_A_NEW_CONNECTION(2, FAILOVER),
    // Redis 3: the view goes on after too few acknowledgements.
    CONNECTION_OUTLIVES_A_SHORT_WAIT(1, FAILOVER),
    // Redis 4: a new connection reads at once.
    NO_PROOF_OF_THE_GENERATION(2, FAILOVER),
    // Redis 3: a read comes between a write and its WAIT.
    READ_OUT_OF_TURN(24, FAILOVER),

    // Mistakes of an operator, which the stated conditions exclude.
    QUICK_RESTORE(1, RESTORE),
    MORE_SERVERS_THAN_STATED(10, FAILOVER),
    SHARED_KEY_DELETED(2, FOREIGN_ELECTOR, DELETE_KEY);

    final long seed;
    final Set<Fault> faults;

    Mutant(long seed, Fault... faults) {
        this.seed = seed;
        this.faults = Set.of(faults);
    }

    /** A heartbeat that revives its record is harmless while a run ends with its lease, so it needs a second mistake. */
    Set<Mutant> mistakes() {
        return this == BEAT_CREATES || this == BEAT_IGNORES_OVER ? EnumSet.of(this, RUN_REVIVES) : EnumSet.of(this);
    }

    /** Returns the shipped classes, or subclasses that make the mistakes. */
    static StoreProtocol protocol(
            Set<Mutant> mistakes, Lease lease, int batchSize, Identity identity, Supplier<String> ids) {
        if (mistakes.isEmpty()) {
            return new StoreProtocol(new StoreRules(lease, false, batchSize), identity, ids);
        }
        return new StoreProtocol(
                rules(mistakes, lease, batchSize),
                identity,
                ids,
                keys(mistakes),
                actions -> deaths(mistakes, actions)) {
            @Override
            boolean hasExpired(Life present, Moment now) {
                return !mistakes.contains(RUN_REVIVES) && super.hasExpired(present, now);
            }

            @Override
            boolean isAlive(Life present, ParsedRecord parsed) {
                return (mistakes.contains(BEAT_IGNORES_OVER) && parsed.isOver()) || super.isAlive(present, parsed);
            }

            @Override
            boolean isDown(Life old) {
                return mistakes.contains(OVER_EARLY) || super.isDown(old);
            }
        };
    }

    private static StoreRules rules(Set<Mutant> mistakes, Lease lease, int batchSize) {
        return new StoreRules(lease, false, batchSize) {
            @Override
            public long stillAfter(long leaseNanos) {
                return mistakes.contains(WAITS_ONE_LEASE) ? leaseNanos : super.stillAfter(leaseNanos);
            }

            @Override
            long countsFor(long leaseNanos) {
                return mistakes.contains(VANISHED_LEASE_IS_FORGOTTEN) ? 0 : super.countsFor(leaseNanos);
            }

            @Override
            String seal(String name, String birth, Content content) {
                long written = mistakes.contains(SEAL_WITHOUT_TIME) ? 0 : content.written();
                Content covered = mistakes.contains(SEAL_WITHOUT_ANNOUNCEMENT)
                        ? SimRecords.edited(content, ParsedRecord.ANNOUNCEMENT, "")
                        : content;
                return super.seal(
                        name,
                        mistakes.contains(CREATES_SEALED) ? "" : birth,
                        new Content(content.holder(), 0, written, 0, covered.facts()));
            }

            @Override
            public ParsedRecord read(Item item, long now) {
                return mistakes.contains(NO_SEAL) ? new ParsedRecord(item, !isNew(item), now) : super.read(item, now);
            }

            @Override
            long nextToken(long stored, long own, Moment now) {
                return mistakes.contains(TOKEN_PLUS_ONE)
                        ? Math.max(stored, own) + 1
                        : super.nextToken(stored, own, now);
            }

            @Override
            Moment trustFrom(Moment sent, Moment received) {
                return mistakes.contains(TRUST_FROM_RECEIPT) ? received : super.trustFrom(sent, received);
            }
        };
    }

    private static StoreProtocol.KeyRules keys(Set<Mutant> mistakes) {
        return (rules, identity, view, writes, actions, deaths) ->
                new Keys(
                        rules,
                        identity,
                        view,
                        writes,
                        actions,
                        deaths,
                        holds(mistakes, rules, view, writes, actions, deaths)) {
                    @Override
                    void claim(long claim, String name, String key, boolean isShared) {
                        super.claim(claim, name, key, isShared && !mistakes.contains(SHARED_NOT_RENEWED));
                    }

                    @Override
                    Predicate<String> usersOf(Contest contest) {
                        if (mistakes.contains(NUMERIC_KEY_IGNORES_NEIGHBOURS)) {
                            return identity.namespace().name()::equals;
                        }
                        return mistakes.contains(OWN_LEASE_ONLY) ? any -> false : super.usersOf(contest);
                    }

                    @Override
                    boolean isUnused(Contest contest, ParsedRecord key) {
                        return mistakes.contains(TOKEN_RUNS_AGAIN) || super.isUnused(contest, key);
                    }

                    @Override
                    boolean mayTake(Contest contest, ParsedRecord key, Moment now) {
                        return (mistakes.contains(NEW_KEY_IS_FREE) && isNew(key.item()))
                                || (mistakes.contains(ABSENCE_FREES) && key.isSealed() && view.get(key.life()) == null)
                                || (mistakes.contains(CERTIFICATE_ENDS_RUN) && hasLostATerm(key.life()))
                                || super.mayTake(contest, key, now);
                    }

                    @Override
                    boolean provesEnd(ParsedRecord key) {
                        return super.provesEnd(key)
                                || mistakes.contains(key.isSealed() ? EXPIRY_PROVES_END : UNSEALED_KEY_PROVES_END);
                    }

                    private boolean hasLostATerm(String life) {
                        return view.keysOf(life).stream().map(view::get).anyMatch(deaths::hasEnded);
                    }

                    @Override
                    boolean mayRelease(Contest contest, ParsedRecord key, Life life, Moment now) {
                        return super.mayRelease(contest, key, life, now)
                                || (mistakes.contains(RELEASE_EARLY) && contest.claims.isEmpty());
                    }
                };
    }

    private static Holds holds(
            Set<Mutant> mistakes,
            StoreRules rules,
            View view,
            WriteFactory writes,
            StepActions actions,
            Deaths deaths) {
        return new Holds(rules, view, writes, actions) {
            @Override
            boolean shows(ParsedRecord key, Contest.Tenure held, Life life) {
                return mistakes.contains(HEARTBEAT_ALONE) || super.shows(key, held, life);
            }

            @Override
            boolean showsLatestHeartbeat(Life life) {
                return mistakes.contains(HEARTBEAT_OF_ANOTHER_VIEW) || super.showsLatestHeartbeat(life);
            }

            @Override
            boolean isInTime(Contest.Tenure held, Moment now) {
                return mistakes.contains(SEALS_AFTER_DEADLINE) || super.isInTime(held, now);
            }

            @Override
            Action.Write takeBack(Contest.Tenure held, ParsedRecord key, Life life, Moment now) {
                if (mistakes.contains(TAKE_BACK_EXTENDS)) {
                    actions.add(new Action.Extend(held.id, now));
                }
                if (key == null && mistakes.contains(CREATES_SEALED)) {
                    ParsedRecord none = rules.read(new Item(held.contest.name, "", "", held.taken), 0);
                    return new Action.Create(
                            none.name(),
                            writes.takeBack(none, held.taken, life, now).content());
                }
                if (key != null && mistakes.contains(OVER_FORGETS_MOVE)) {
                    return writes.takeBack(key, held.taken, life, now);
                }
                if (key != null && mistakes.contains(TAKE_BACK_ANNOUNCES_ANEW)) {
                    String other = deaths.announcement(held.contest.claims.getLast());
                    return writes.takeBack(
                            key, SimRecords.edited(held.taken, ParsedRecord.ANNOUNCEMENT, other), life, now);
                }
                return super.takeBack(held, key, life, now);
            }
        };
    }

    private static Deaths deaths(Set<Mutant> mistakes, StepActions actions) {
        return new Deaths(actions) {
            private final Map<String, String> lastAnnounced = new HashMap<>();

            @Override
            void claim(long claim, boolean diesWithProcess) {
                super.claim(claim, diesWithProcess || mistakes.contains(ANNOUNCES_EVERY_CLAIM));
            }

            @Override
            boolean isAnnouncedFor(long claim, ParsedRecord key) {
                boolean isSameKind =
                        super.announced(key).isEmpty() == announcement(claim).isEmpty();
                return (mistakes.contains(GRANT_IGNORES_ANNOUNCEMENT) && !isSameKind)
                        || (mistakes.contains(GRANT_IGNORES_NEW_GUARD) && isSameKind)
                        || super.announced(key).equals(announcement(claim));
            }

            @Override
            String announced(ParsedRecord key) {
                String announced = mistakes.contains(CERTIFICATE_FREES_UNSEALED_KEY)
                        ? key.content().fact(ParsedRecord.ANNOUNCEMENT)
                        : super.announced(key);
                boolean remembers = (mistakes.contains(CERTIFICATE_FREES_NEW_KEY) && isNew(key.item()))
                        || (mistakes.contains(CERTIFICATE_OUTLIVES_ITS_TERM) && key.isSealed() && announced.isEmpty());
                if (!remembers) {
                    lastAnnounced.put(key.name(), announced);
                }
                return lastAnnounced.getOrDefault(key.name(), "");
            }
        };
    }

    private static boolean isNew(Item item) {
        return item.content().fact(ParsedRecord.SEAL).isEmpty();
    }
}
