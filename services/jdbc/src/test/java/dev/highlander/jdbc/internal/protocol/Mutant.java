package dev.highlander.jdbc.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.spi.Moment;
import java.util.EnumSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Each name has the number of a rule, and a mistake. The rules are in {@code proof/spec/table.md}. */
@SuppressWarnings("ImmutableEnumChecker") // they hold no state
enum Mutant {
    RULE_1_INSERTS_AGAIN(4, lease -> new TableRules(lease) {
        @Override
        boolean mayInsertAgain() {
            return true;
        }
    }),
    RULE_2_TRUSTS_FROM_THE_REPLY_ON(5, lease -> new TableRules(lease) {
        @Override
        Moment trustedFrom(Moment sent, Moment received) {
            return received;
        }
    }),
    RULE_2_TAKES_ANY_REPLY_FOR_A_CONFIRMATION(8, lease -> new TableRules(lease) {
        @Override
        boolean isConfirmed(long rows) {
            return true;
        }
    }),
    RULE_3_STARTS_WITHOUT_A_LOOK_AT_THE_LEASE(63, new Mistakes() {
        @Override
        boolean startsOnlyWhileTheLeaseLasts() {
            return false;
        }
    }),
    RULE_3_DOES_NOT_COUNT_WHAT_THE_MACHINE_SLEPT(5, new Mistakes() {
        @Override
        boolean countsWhatTheMachineSlept() {
            return false;
        }
    }),
    RULE_3_DELETES_ITS_ROW_BEFORE_THE_CHILD_IS_DOWN(1, lease -> new TableRules(lease) {
        @Override
        boolean mayLeave(int holds) {
            return true;
        }
    }),
    RULE_4_STARTS_BEFORE_THE_REPLY(1, new Mistakes() {
        @Override
        boolean startsAfterTheReply() {
            return false;
        }
    }),
    RULE_4_TAKES_A_KEY_THAT_IS_HELD(1, new Mistakes() {
        @Override
        boolean takesOnlyFreeKeys() {
            return false;
        }
    }),
    RULE_4_DOES_NOT_COMPARE_THE_TOKEN(9, new Mistakes() {
        @Override
        boolean takeComparesTheToken() {
            return false;
        }
    }),
    RULE_4_ADDS_ONE_TO_THE_TOKEN(4, lease -> new TableRules(lease) {
        @Override
        long nextToken(long seen, long clockMillis) {
            return seen + 1;
        }
    }),
    RULE_5_RELEASES_BEFORE_THE_CHILD_IS_DOWN(1, new Mistakes() {
        @Override
        boolean releasesAfterTheChildIsDown() {
            return false;
        }
    }),
    RULE_5_RUNS_A_TOKEN_AGAIN(1, new Mistakes() {
        @Override
        boolean runsNoTokenAgain() {
            return false;
        }
    }),
    RULE_5_RELEASES_WITHOUT_THE_TOKEN(47, new Mistakes() {
        @Override
        boolean releaseComparesTheToken() {
            return false;
        }
    }),
    RULE_6_WAITS_ONE_LEASE_ONLY(12, lease -> new TableRules(lease) {
        @Override
        public long deadAfter(long itsLease) {
            return itsLease;
        }
    }),
    RULE_6_COUNTS_FROM_THE_SENDING(131, lease -> new TableRules(lease) {
        @Override
        long watchedFrom(Moment sent, Moment received) {
            return sent.at();
        }
    }),
    RULE_6_DOES_NOT_LOOK_AT_THE_BEAT(
            1,
            lease -> new TableRules(lease) {
                @Override
                boolean standsStill(long before, long beat) {
                    return true;
                }
            },
            new Mistakes() {
                @Override
                boolean fenceComparesTheBeat() {
                    return false;
                }
            }),
    RULE_7_BEATS_ON_WHATEVER_SERVER_ANSWERS(46, new Mistakes() {
        @Override
        boolean beatNamesTheServer() {
            return false;
        }
    }),
    RULE_7_TAKES_ON_WHATEVER_SERVER_ANSWERS(1455, new Mistakes() {
        @Override
        boolean takeNamesTheServer() {
            return false;
        }
    }),
    RULE_8_DOES_NOT_WAIT(23, lease -> new TableRules(lease) {
        @Override
        long firstWait(Server server) {
            return 0;
        }
    }),
    RULE_8_KEEPS_ITS_NAME_WHERE_COMMITS_ARE_LOST(104, new Mistakes() {
        @Override
        boolean serverHasANewNameAfterEachStart() {
            return false;
        }
    }),
    RULE_8_TRUSTS_SETTLED_WHERE_A_NAME_COMES_BACK(259, new Mistakes() {
        @Override
        boolean knowsThatNamesComeBack() {
            return false;
        }
    }),
    RULE_9_COMMITS_IN_A_SECOND_ROUND_TRIP(12, new Mistakes() {
        @Override
        boolean statementCommitsByItself() {
            return false;
        }
    }),
    RULE_9_GIVES_UP_ON_THE_CLIENT_ONLY(4, new Mistakes() {
        @Override
        boolean serverEndsAWaitForALock() {
            return false;
        }
    }),
    RULE_10_TAKES_A_MISSING_ROW_FOR_PROOF(4, lease -> new TableRules(lease) {
        @Override
        boolean waitsAfterLostRows() {
            return false;
        }
    }),
    RULE_10_BEATS_ON_AN_OLDER_ROW(59, new Mistakes() {
        @Override
        boolean beatComparesTheOwnBeat() {
            return false;
        }
    }),
    RULE_10_TAKES_WITH_AN_OLDER_ROW(59, new Mistakes() {
        @Override
        boolean takeComparesTheOwnBeat() {
            return false;
        }
    }),
    RULE_11_ANNOUNCES_A_TREE(6, new Mistakes() {
        @Override
        boolean announcesOnlyChildrenThatDie() {
            return false;
        }
    }),
    RULE_11_TAKES_AN_EARLIER_ANNOUNCEMENT_FOR_THE_PRESENT_TERM(2, new Mistakes() {
        @Override
        boolean announcementNamesItsTerm() {
            return false;
        }
    }),
    RULE_11_STARTS_UNDER_ANOTHER_GUARD_THAN_IT_ANNOUNCED(13, lease -> new TableRules(lease) {
        @Override
        boolean isStillTrue(String announced, String present) {
            return true;
        }
    }),
    RULE_12_TAKES_ONE_CERTIFICATE_FOR_ALL_PROCESSES(14, new Mistakes() {
        @Override
        boolean needsTheCertificatesOfAllProcesses() {
            return false;
        }
    }),
    RULE_12_FREES_WITHOUT_THE_HOLDER(839, new Mistakes() {
        @Override
        boolean freeComparesTheHolder() {
            return false;
        }
    }),
    RULE_12_FREES_WITHOUT_THE_TOKEN(554, new Mistakes() {
        @Override
        boolean freeComparesTheToken() {
            return false;
        }
    }),
    RULE_12_ENDS_THE_RUN(79, new Mistakes() {
        @Override
        boolean certificateLeavesTheRun() {
            return false;
        }
    }),
    RULE_12_ENDS_THE_FIRST_WAIT(216, lease -> new TableRules(lease) {
        @Override
        long takesFromAfterCertificate(long takesFrom, long now) {
            return takesFrom == Long.MAX_VALUE ? takesFrom : now;
        }
    }),
    RULE_13_KEEPS_A_HOLD_WITHOUT_ITS_ROW(34, lease -> new TableRules(lease) {
        @Override
        boolean survivesMove(long token, Long shown) {
            return true;
        }

        @Override
        boolean isReadFromTarget(int keys) {
            return true;
        }
    }),
    RULE_13_EXTENDS_A_LOST_HOLD(40, new Mistakes() {
        @Override
        boolean lostHoldKeepsItsDeadline() {
            return false;
        }
    }),
    RULE_13_READS_ITS_KEYS_ON_WHATEVER_SERVER_ANSWERS(80, new Mistakes() {
        @Override
        boolean readOfKeysNamesTheServer() {
            return false;
        }
    }),
    RULE_13_MOVES_AFTER_AN_EMPTY_READ(39, lease -> new TableRules(lease) {
        @Override
        boolean isReadFromTarget(int keys) {
            return true;
        }
    }),
    RULE_13_TRUSTS_THE_REPLY_TO_A_RELEASE(42, lease -> new TableRules(lease) {
        @Override
        boolean readsAgainAfterReleases() {
            return false;
        }
    }),
    RULE_13_ADDS_ONE_TO_THE_BEAT(3, new Mistakes() {
        @Override
        boolean beatIsAboveAllThatWereSent() {
            return false;
        }
    }),
    RULE_13_HAS_NO_SECOND_WAIT(741, lease -> new TableRules(lease) {
        @Override
        boolean waitsAfterMove() {
            return false;
        }
    }),
    RULE_13_MOVES_AFTER_ITS_LEASE(26, lease -> new TableRules(lease) {
        @Override
        long leaseEndsInMove(long deadBy) {
            return Long.MAX_VALUE;
        }
    }),
    RULE_13_MOVES_ON_THE_SAME_SERVER(93, lease -> new TableRules(lease) {
        @Override
        boolean isAnother(Server before, Server present) {
            return true;
        }
    }),
    RULE_13_USES_A_TOKEN_AGAIN(214, lease -> new TableRules(lease) {
        @Override
        long lastToken(long seen, long sent) {
            return seen;
        }
    }),
    RULE_14_TAKES_A_DELETED_LIFE_FOR_A_PROOF(1, lease -> new TableRules(lease) {
        @Override
        boolean provesEnd(boolean namesNoHolder) {
            return true;
        }
    }),
    RULE_15_GIVES_ALL_CONNECTIONS_THE_SAME_LITERAL(146, new Mistakes() {
        @Override
        boolean eachConnectionHasItsOwnLiteral() {
            return false;
        }
    }),
    RULE_16_HAS_ONLY_A_FIRST_WAIT_FOR_A_DELETED_KEY(3, lease -> new TableRules(lease) {
        @Override
        long waitAfterDeletedKey(Server server) {
            return firstWait(server);
        }
    }),
    RULE_16_IGNORES_A_SECOND_DELETION(5, lease -> new TableRules(lease) {
        @Override
        boolean waitsAnew(boolean wasMissing) {
            return false;
        }
    }),
    RULE_16_TAKES_EACH_MISSING_LIFE_FOR_FENCED(12, lease -> new TableRules(lease) {
        @Override
        long deadAfterDeletion(long deadAt, boolean wasSilent, long itsLease, long now) {
            return now;
        }
    });

    final long seed;
    final Mistakes mistakes;
    final Function<Lease, TableRules> rules;

    /** The exploration has no second key, row locks, dumps, guards or raised tokens. The other mistakes need those, or more faults. */
    static Stream<Mutant> explored() {
        return Stream.concat(
                EnumSet.range(RULE_1_INSERTS_AGAIN, RULE_8_TRUSTS_SETTLED_WHERE_A_NAME_COMES_BACK).stream(),
                Stream.of(
                        RULE_11_ANNOUNCES_A_TREE,
                        RULE_11_TAKES_AN_EARLIER_ANNOUNCEMENT_FOR_THE_PRESENT_TERM,
                        RULE_13_KEEPS_A_HOLD_WITHOUT_ITS_ROW));
    }

    /** Whether the mistake needs nodes that listen, or the raised tokens of their worlds. */
    boolean isAboutCertificates() {
        return EnumSet.range(RULE_11_ANNOUNCES_A_TREE, RULE_12_ENDS_THE_FIRST_WAIT)
                        .contains(this)
                || this == RULE_13_USES_A_TOKEN_AGAIN;
    }

    /** {@code seed} shows the mistake quickly, as long as the simulation stays as it is. */
    Mutant(long seed, Mistakes mistakes) {
        this(seed, TableRules::new, mistakes);
    }

    Mutant(long seed, Function<Lease, TableRules> rules) {
        this(seed, rules, new Mistakes());
    }

    Mutant(long seed, Function<Lease, TableRules> rules, Mistakes mistakes) {
        this.seed = seed;
        this.rules = rules;
        this.mistakes = mistakes;
    }
}
